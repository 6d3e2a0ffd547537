package io.ringmq.server.explain;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A finding that further evidence may still refine.
 *
 * @param blocked the message that the finding is about, if any
 */
public record Draft(
        Cause cause,
        Map<String, String> arguments,
        @Nullable Blocked blocked,
        @Nullable String stack) {
    private static final int MAX_ARGUMENT_CHARS = 600;

    /**
     * A message at which a queue stands still.
     *
     * @param client the id of the consumer that has it, or null
     */
    public record Blocked(
            String ring,
            String topic,
            int queue,
            long offset,
            @Nullable String client) {}

    /** Adds or replaces arguments, given as names and values in turn. A duration is rounded to its two largest units. */
    public Draft with(Object... namesAndValues) {
        Map<String, String> all = new LinkedHashMap<>(arguments);
        for (int i = 0; i < namesAndValues.length; i += 2) {
            all.put(namesAndValues[i].toString(), format(namesAndValues[i + 1]));
        }
        return new Draft(cause, all, blocked, stack);
    }

    Draft about(Blocked message) {
        return new Draft(cause, arguments, message, stack);
    }

    Draft as(Cause refined, @Nullable String frames) {
        return new Draft(refined, arguments, blocked, frames);
    }

    public Finding toFinding() {
        return cause.toFinding(arguments, blocked, stack);
    }

    static String format(Object value) {
        if (value instanceof Duration duration) {
            return format(duration.toDays(), "d", duration.toHoursPart(), "h")
                    .or(() -> format(duration.toHours(), "h", duration.toMinutesPart(), "m"))
                    .or(() -> format(duration.toMinutes(), "m", duration.toSecondsPart(), "s"))
                    .orElse(Math.max(0, duration.toSeconds()) + "s");
        }
        if (value instanceof Double rate) {
            return String.format(Locale.ROOT, rate < 10 ? "%.1f" : "%.0f", rate);
        }
        String text = value.toString();
        return text.length() <= MAX_ARGUMENT_CHARS ? text : text.substring(0, MAX_ARGUMENT_CHARS) + "...";
    }

    private static Optional<String> format(long large, String largeUnit, int small, String smallUnit) {
        return large <= 0 ? Optional.empty() : Optional.of(large + largeUnit + (small == 0 ? "" : small + smallUnit));
    }
}
