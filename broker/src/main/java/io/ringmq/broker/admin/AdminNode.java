package io.ringmq.broker.admin;

import io.ringmq.broker.scrub.Scrubber;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** What operators see and change of a node beyond its rings. Thread-safe. */
public interface AdminNode {

    /** When this process was started. */
    Instant startedAt();

    /** Where this node stands; null if that is not set. */
    @Nullable
    String zone();

    /** Room left where the data are; -1 if the disk does not tell. */
    long freeDiskBytes();

    /** Why this node takes no messages now, such as a full disk; null if it does. */
    @Nullable
    String refusesWrites();

    /** What reading the logs for damage has found; does not wait for a disk. */
    Scrubber.Findings scrubbed();

    /** What the settings leave open to other machines, and how to close it; null if nothing. */
    @Nullable
    String securityWarning();

    /** When the node's certificate is valid no more; null without one. */
    @Nullable
    Instant certificateExpires();

    boolean isInMaintenance();

    /**
     * Begins or ends maintenance, durably. A node that begins it hands over what it leads, which takes a moment longer.
     *
     * @throws IOException if it could not be written down; nothing has changed then
     */
    void maintain(boolean on) throws IOException;

    /** What has this process end in good order and returns at once; null if no supervisor would start it again. */
    @Nullable
    Runnable restart();
}
