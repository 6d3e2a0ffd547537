package io.ringmq.stock;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A listener that is slow, hangs or fails on request.
 *
 * <p>Options: {@code work-ms}, the time for each message (0); {@code poison}, what a message with the tag "poison" does
 * to it: "hang" or "fail"; {@code fail-all} true.
 *
 * <p>Events, with the group: {@code consuming} at the first message; {@code hanging}.
 */
final class StagedListener {
    private final Options options;
    private final Events events;
    private final AtomicBoolean isConsuming = new AtomicBoolean();
    private final CountDownLatch never = new CountDownLatch(1);

    StagedListener(Options options, Events events) {
        this.options = options;
        this.events = events;
    }

    /** Returns whether the message was consumed. */
    boolean consume(@Nullable String tag) {
        if (!isConsuming.getAndSet(true)) {
            events.emit("consuming", "group", options.required("group"));
        }
        String reaction = "poison".equals(tag) ? options.text("poison", "") : "";
        try {
            if (reaction.equals("hang")) {
                hang();
            }
            TimeUnit.MILLISECONDS.sleep(options.number("work-ms", 0));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return !reaction.equals("fail") && !options.flag("fail-all");
    }

    private void hang() throws InterruptedException {
        events.emit("hanging", "group", options.required("group"));
        never.await();
    }
}
