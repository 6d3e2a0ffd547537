package io.ringmq.broker.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.store.simulation.DamagedInputs;
import io.ringmq.store.simulation.Decoder;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FiltersFuzzTest {
    private static final int INPUTS = 1_000;
    private static final Map<String, String> PROPERTIES = Map.of("a", "5", "b", "text", "c", "-1.5");
    private static final List<String> EXPRESSIONS = List.of(
            "a > 1 AND (b = 'text' OR NOT c IS NULL)",
            "-(a BETWEEN 0 AND 9) BETWEEN 1 AND 2",
            "a NOT BETWEEN 1.5 AND 1e3 OR b NOT IN ('x', 'it''s') AND b CONTAINS 'ex'",
            "b STARTSWITH 't' = TRUE <> FALSE -- why",
            nested("-(", "a", ") BETWEEN 1 AND 2") + " IS NULL",
            nested("-(", "a", ") NOT BETWEEN 1 AND 2") + " IS NULL",
            nested("(", "a = 1", ") = (a = 1)"),
            nested("NOT (", "a = 1", " OR a = 1)"));

    /** Returns an expression of maximum depth. Evaluating an operand twice per level would never finish. */
    private static String nested(String before, String inner, String behind) {
        int levels = SqlExpression.MAX_DEPTH / 2 - 1;
        return before.repeat(levels) + inner + behind.repeat(levels);
    }

    @Test
    void fuzzedExpressionsAreCompiledOrRefused() {
        Decoder sql = new Decoder(
                "SQL",
                EXPRESSIONS.stream().map(text -> text.getBytes(UTF_8)).toList(),
                input -> evaluate(new String(input, UTF_8)),
                List.of(InvalidExpressionException.class),
                0);
        Decoder tags = Decoder.of(
                "tags",
                "a || b||c".getBytes(UTF_8),
                CommandException.class,
                input -> new FilterCompiler().compile("t", SubscriptionBody.TAG, new String(input, UTF_8)));
        DamagedInputs.check(getClass(), INPUTS, List.of(sql, tags));
    }

    private static void evaluate(String text) {
        SqlExpression expression = SqlExpression.parse(text);
        boolean matches = expression.matches(MessageProperties.encode(PROPERTIES));
        // The printed form may be refused as too deeply nested or too long.
        if (SqlExpression.parse(expression.toString()).matches(MessageProperties.encode(PROPERTIES)) != matches) {
            throw new AssertionError(expression + " matches other messages than " + text);
        }
    }
}
