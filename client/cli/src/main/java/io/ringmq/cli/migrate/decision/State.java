package io.ringmq.cli.migrate.decision;

import java.util.Locale;

/** How far a topic has moved. */
public enum State {
    /** No ring has it. */
    NEW,
    /** Only the old brokers take its messages. */
    PREPARED,
    /** Both sides take them. */
    BOTH,
    /** Neither side takes them: it is ordered, and on its way. */
    CLOSED,
    /** The old brokers take none; the rings do, unless it was read-only to begin with. */
    SWITCHED,
    /** It can not move. */
    UNSUPPORTED;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
