package io.ringmq.simulation.workload;

import static io.ringmq.simulation.Simulation.oneOf;

import io.ringmq.client.consumer.Filter;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.random.RandomGenerator;

/**
 * A random filter of a subscription: docs/reference/filtering.md.
 *
 * @param selects tests the number of a message that has the {@link #properties} of that number
 */
record Selection(Filter filter, IntPredicate selects) {
    /** The first two tags have the same hash code. */
    private static final List<String> TAGS = List.of("Aa", "BB", "c");

    private static final int MAX_DEPTH = 2;

    static Map<String, String> properties(int number) {
        return Map.of(
                "TAGS", tag(number),
                "digit", Integer.toString(number % 10),
                "even", Boolean.toString(number % 2 == 0),
                "name", "it's-" + number);
    }

    private static String tag(int number) {
        return TAGS.get(number % TAGS.size());
    }

    static Selection all() {
        return new Selection(Filter.all(), number -> true);
    }

    static Selection byTag() {
        return new Selection(Filter.tags("Aa || c"), number -> !tag(number).equals("BB"));
    }

    static Selection bySql(RandomGenerator random) {
        return condition(MAX_DEPTH, random);
    }

    private static Selection condition(int depth, RandomGenerator random) {
        if (depth == 0 || random.nextInt(4) == 0) {
            return oneOf(comparisons(random.nextInt(10), oneOf(TAGS, random)), random);
        }
        Selection left = condition(depth - 1, random);
        Selection right = condition(depth - 1, random);
        return switch (random.nextInt(3)) {
            case 0 -> sql(left.enclosed() + " AND " + right.enclosed(), left.selects.and(right.selects));
            case 1 -> sql(left.enclosed() + " or " + right.enclosed(), left.selects.or(right.selects));
            default -> sql("NOT " + left.enclosed(), left.selects.negate());
        };
    }

    /** Returns conditions that are true or false for every message, and never unknown. */
    private static List<Selection> comparisons(int digit, String tag) {
        return List.of(
                sql("digit > " + digit, number -> number % 10 > digit),
                sql("digit >= " + digit + "L", number -> number % 10 >= digit),
                sql("digit < " + digit + ".5", number -> number % 10 <= digit),
                sql(digit + "0e-1 <= digit", number -> number % 10 >= digit),
                sql("digit <> +" + digit + " /* a comment */", number -> number % 10 != digit),
                sql("digit BETWEEN -1 AND " + digit, number -> number % 10 <= digit),
                sql("digit NOT BETWEEN " + digit + " AND 9", number -> number % 10 < digit),
                sql("even = TRUE -- a comment\n", number -> number % 2 == 0),
                sql("TAGS = '" + tag + "'", number -> tag(number).equals(tag)),
                sql("TAGS IN ('x', '" + tag + "')", number -> tag(number).equals(tag)),
                sql("TAGS NOT IN ('" + tag + "')", number -> !tag(number).equals(tag)),
                sql("name STARTSWITH 'it''s-" + digit + "'", number -> (number + "").startsWith(digit + "")),
                sql("name NOT ENDSWITH '" + digit + "'", number -> number % 10 != digit),
                sql("name CONTAINS '" + digit + "'", number -> (number + "").contains(digit + "")),
                sql("absent IS NULL AND name IS NOT NULL", number -> true));
    }

    private static Selection sql(String condition, IntPredicate selects) {
        return new Selection(Filter.sql(condition), selects);
    }

    private String enclosed() {
        return "(" + filter.expression() + ")";
    }
}
