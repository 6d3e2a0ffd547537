package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** For conditions of which nobody tells. */
public final class Waiting {

    private static final int POLL_MS = 20;
    private static final Executor LATER =
            CompletableFuture.delayedExecutor(POLL_MS, TimeUnit.MILLISECONDS, Runnable::run);

    private Waiting() {}

    /** Waits until a condition holds. */
    public static void until(String what, BooleanSupplier condition) {
        for (int looks = 0; !condition.getAsBoolean(); looks++) {
            assertTrue(looks < RecordingApplier.PATIENCE_S * 1_000 / POLL_MS, "gave up waiting until " + what);
            assertFalse(Thread.currentThread().isInterrupted(), "the test timed out before " + what);
            pause();
        }
    }

    /** Sees whether a condition holds all the time. */
    public static void staysTrue(int forMs, BooleanSupplier condition) {
        for (int looks = 0; looks < forMs / POLL_MS; looks++) {
            assertTrue(condition.getAsBoolean());
            pause();
        }
    }

    private static void pause() {
        CompletableFuture.runAsync(() -> {}, LATER).join();
    }
}
