package io.ringmq.cli.migrate.decision;

/** Where the writes of a topic are to go. */
public enum Direction {
    TO_RINGS,
    BACK;

    public Direction opposite() {
        return this == BACK ? TO_RINGS : BACK;
    }
}
