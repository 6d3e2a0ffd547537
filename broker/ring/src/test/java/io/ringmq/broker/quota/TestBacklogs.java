package io.ringmq.broker.quota;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Creates old messages on a ring. Its pacer's clock stands still, so a reader's debt only grows. */
public final class TestBacklogs {
    public static final String BODY = "x".repeat(60_000);

    private TestBacklogs() {}

    public static void send(TestRing ring, String topic, long count) {
        for (int i = 0; i < count; i++) {
            ring.send(topic, BODY, "").response(ResponseCode.SUCCESS);
        }
    }

    /** Fills the topic "later" until the earlier messages are far from the end of the log, and lets the pacer notice that. */
    public static void produceBeyond(TestRing ring) {
        ring.createTopic("later", 1);
        send(ring, "later", BacklogThrottle.OLD_BYTES / BODY.length() + 1);
        endWindow(ring);
    }

    /** Repeats a request until it is held. A reader may be a little ahead of its rate, so the first few are not. */
    public static Reply untilHeld(Supplier<Reply> request) {
        for (int requests = 0; requests < 20; requests++) {
            Reply reply = request.get();
            if (!reply.hasResponse()) {
                return reply;
            }
            reply.response(ResponseCode.SUCCESS);
        }
        throw new AssertionError("no request was held");
    }

    /** Lets a second pass for the pacer, and reports a commit to it. */
    static void endWindow(TestRing ring) {
        SoloRaftGroup group = (SoloRaftGroup) ring.group();
        group.stats().committed(group.nanos.addAndGet(TimeUnit.SECONDS.toNanos(1)) - 1, 1);
    }
}
