package io.ringmq.cli.migrate.decision;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Messages that a broker still holds.
 *
 * @param topic null if they are not told apart by topic
 * @param group null if they are for no group yet
 * @param lastDue of timed messages, no earlier than when the last is due
 */
public record Leftover(
        Kind kind,
        String broker,
        @Nullable String topic,
        @Nullable String group,
        long count,
        @Nullable Instant lastDue) {
    /** What they wait for. */
    public enum Kind {
        LAG("lag"),
        RETRIES("retries"),
        POPS("popsInFlight"),
        TRANSACTIONS("openTransactions"),
        TIMED("timedMessages"),
        DEAD_LETTERS("deadLetters");

        private final String field;

        Kind(String field) {
            this.field = field;
        }

        /** Its name in the output. */
        @Override
        public String toString() {
            return field;
        }
    }

    public static Leftover of(Kind kind, String broker, long count, @Nullable Instant lastDue) {
        return new Leftover(kind, broker, null, null, count, lastDue);
    }
}
