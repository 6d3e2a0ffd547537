package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.MessageHandler;
import io.ringmq.bench.load.client.Receiver;
import io.ringmq.bench.load.client.Sender;
import io.ringmq.bench.load.client.Tuning;
import io.ringmq.bench.load.measure.Timeline;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/** A broker in memory with a time of its own, which a test makes lose messages or deliver them at a wrong time. */
final class FakeBroker implements FeatureClient, LoadClient, Timeline {
    static final int BURST = 20;

    private final List<Outgoing> log = new ArrayList<>();
    private final List<Due> waiting = new ArrayList<>();
    private final List<Received> retryTopic = new ArrayList<>();
    private MessageHandler consumer = _ -> {};
    private volatile long nowNs;
    private int sentBack;

    /** Selects by their numbers the messages that no reader gets. */
    LongPredicate loses = _ -> false;

    long lateMs;
    long sendMs;

    private record Due(long number, long timeMs, Runnable delivery) {}

    Clock clock() {
        InstantSource source = () -> Instant.ofEpochMilli(nowMs());
        return source.withZone(ZoneOffset.UTC);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(nowNs);
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public synchronized void waitUntil(long timeNs) {
        nowNs = Math.max(nowNs, timeNs);
        List<Due> due =
                waiting.stream().filter(each -> each.timeMs + lateMs <= nowMs()).toList();
        waiting.removeAll(due);
        due.stream().filter(each -> !loses.test(each.number)).forEach(each -> each.delivery.run());
    }

    @Override
    public long cpuNs() {
        return 0;
    }

    @Override
    public synchronized boolean send(Outgoing message) {
        nowNs += TimeUnit.MILLISECONDS.toNanos(sendMs);
        if (message.dueMs() == 0) {
            log.add(message);
            return false;
        }
        ByteBuffer body = ByteBuffer.wrap(message.body());
        return waiting.add(new Due(Received.numberOf(body), message.dueMs(), () -> consumer.onMessage(body)));
    }

    @Override
    public CompletableFuture<?> sendAsync(Outgoing message) {
        return CompletableFuture.completedFuture(send(message));
    }

    @Override
    public void transact(Outgoing message) {
        send(message);
    }

    /** The one queue has all messages, so a number is also an offset. */
    private static Received received(long number, long offset, int retries) {
        return new Received(number, Backlog.key(number), offset, number, retries);
    }

    @Override
    public List<Received> queryByKey(String key) {
        return log.stream()
                .filter(message -> message.keys().contains(key))
                .map(message -> Received.numberOf(ByteBuffer.wrap(message.body())))
                .filter(number -> !loses.test(number))
                .map(number -> new Received(number, key, number, number, 0))
                .toList();
    }

    private List<Received> read(long offset, int count, String tag) {
        return log.stream()
                .skip(offset)
                .limit(count)
                .filter(message -> tag.equals("*") || tag.equals(message.tag()))
                .map(message -> Received.numberOf(ByteBuffer.wrap(message.body())))
                .filter(number -> !loses.test(number))
                .map(number -> received(number, number, 0))
                .toList();
    }

    @Override
    public Cursor openCursor(int queueId, Selection selection) {
        return new Position(selection.expression());
    }

    @Override
    public Popper openPopper(String group, int queueId, boolean ordered) {
        return new Position("*");
    }

    @Override
    public Retries retries() {
        return new Retries() {
            @Override
            public List<Retry> pull(int queueId, long offset) {
                return read(offset, BATCH, "*").stream()
                        .<Retry>map(message -> new Stored(FakeBroker.this, message.number()))
                        .toList();
            }

            @Override
            public List<Received> pullRedelivered(long offset) {
                return redelivered(offset);
            }
        };
    }

    /** Time stands still until a whole burst has been sent back. */
    private synchronized List<Received> redelivered(long offset) {
        if (sentBack % BURST == 0) {
            waitUntil(nowNs + TimeUnit.MILLISECONDS.toNanos(100));
        }
        return retryTopic.stream().skip(offset).toList();
    }

    private synchronized void sendBack(long number) {
        sentBack++;
        waiting.add(new Due(number, nowMs() + 1_000, () -> retryTopic.add(received(number, retryTopic.size(), 1))));
    }

    @Override
    public Sender openSender(Tuning tuning, String name) {
        throw new UnsupportedOperationException();
    }

    @Override
    public synchronized Receiver openReceiver(String group, MessageHandler handler) {
        consumer = handler;
        return () -> {};
    }

    @Override
    public void close() {}

    private record Stored(FakeBroker broker, long number) implements Retry {
        @Override
        public void sendBack(int delayLevel) {
            broker.sendBack(number);
        }
    }

    private final class Position implements Cursor, Popper {
        private final String tag;
        private long offset;

        Position(String tag) {
            this.tag = tag;
        }

        @Override
        public List<Received> next() {
            offset += BATCH;
            return read(offset - BATCH, BATCH, tag);
        }

        @Override
        public boolean isAtEnd() {
            return offset >= log.size();
        }

        @Override
        public void seek(long newOffset) {
            offset = newOffset;
        }

        @Override
        public long offsetAt(long timeMs) {
            return timeMs - lateMs;
        }

        @Override
        public boolean hasAllQueues() {
            return true;
        }

        @Override
        public List<Received> popAndAcknowledge() {
            return next();
        }

        @Override
        public void close() {}
    }
}
