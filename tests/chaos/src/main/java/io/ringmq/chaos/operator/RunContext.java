package io.ringmq.chaos.operator;

import io.ringmq.cluster.process.Await;
import java.nio.file.Path;
import java.time.Duration;

/**
 * What all parts of a run share.
 *
 * @param dir holds the clusters, their shared directory and the transcript
 */
record RunContext(
        Path dir, Checkout checkout, Dice dice, Transcript transcript, Await await, Disks disks, Clocks clocks) {
    /** How long the operator waits for anything before the run counts as stuck. It allows for a busy machine. */
    static final Duration PATIENCE = Duration.ofMinutes(3);

    /** Returns the directory that all nodes mount, and that has the stores. */
    Path share() {
        return dir.resolve("share");
    }
}
