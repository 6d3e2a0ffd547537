package io.ringmq.broker.budget;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node currently accepts writes. It is called for every write and from any thread, so it must be
 * cheap.
 */
@FunctionalInterface
public interface WriteGate {
    /** A gate that is always open. */
    WriteGate OPEN = () -> null;

    /** Returns a readable reason why writes are refused, such as a full disk, or null if they are accepted. */
    @Nullable
    String refusalReason();

    /**
     * Returns whether, while writes are refused, there is still space for messages that were accepted earlier and are
     * now due. May query the disk.
     */
    default boolean hasReserve() {
        return true;
    }

    /** Queries the disk's current usage. Returns null if it is unknown. */
    default @Nullable DiskUsage disk() {
        return null;
    }

    /** Returns the free space below which writes are refused. */
    default long minFreeBytes() {
        return 0;
    }

    /** Returns the size of the logs and packs of all rings on the disk, or 0 if that is unknown. */
    default long storedBytes() {
        return 0;
    }
}
