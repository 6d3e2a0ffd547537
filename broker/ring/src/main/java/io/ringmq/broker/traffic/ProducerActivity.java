package io.ringmq.broker.traffic;

import io.ringmq.broker.call.Call;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.explain.Senders.Sender;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Remembers the connections that have sent to each topic through this replica. Nothing is replicated. Thread-safe. */
public final class ProducerActivity {
    public static final long REMEMBERED_MS = 3_600_000;

    /** The heap size of an entry with its key and an address, apart from names. */
    private static final int ENTRY_BYTES = 360;

    private static final int MAX_NAME_CHARS = 255;
    private static final long BUCKET_MS = 30_000;

    private final Clock clock;
    private final BoundedEntries<Key, Sends> senders;

    private record Key(
            String topic,
            InetSocketAddress address,
            @Nullable String user) {}

    /** The rate covers the current bucket and the previous one. */
    private static final class Sends extends BoundedEntries.Entry {
        final @Nullable String grpcClient;
        final @Nullable String group;
        final boolean isStock;
        final long firstMs;
        long messages;
        long bytes;
        long bucket;
        long current;
        long previous;
        volatile boolean hasOneway;

        Sends(Key key, @Nullable String grpcClient, @Nullable String group, boolean isStock, long nowMs) {
            super(
                    ENTRY_BYTES + key.topic.length() + 2 * (length(key.user) + length(grpcClient) + length(group)),
                    nowMs);
            this.grpcClient = grpcClient;
            this.group = group;
            this.isStock = isStock;
            firstMs = nowMs;
        }

        synchronized void add(long nowMs, int count, long sizeBytes) {
            advance(nowMs);
            current += count;
            messages += count;
            bytes += sizeBytes;
            lastMs = nowMs;
        }

        private void advance(long nowMs) {
            long now = (nowMs - firstMs) / BUCKET_MS;
            if (now > bucket) {
                previous = now == bucket + 1 ? current : 0;
                current = 0;
                bucket = now;
            }
        }

        synchronized Sender toSender(Key key, Map<InetSocketAddress, String> idsByAddress, long nowMs) {
            advance(nowMs);
            long spanMs = Math.max(1_000, nowMs - firstMs - Math.max(0, bucket - 1) * BUCKET_MS);
            String address = addressOf(key.address);
            return new Sender(
                    key.user,
                    address,
                    grpcClient == null ? idsByAddress.get(key.address) : grpcClient,
                    group,
                    grpcClient == null ? "remoting" : "grpc",
                    (current + previous) * 1_000.0 / spanMs,
                    messages,
                    bytes,
                    nowMs - lastMs);
        }
    }

    ProducerActivity(Clock clock, LongSupplier maxBytes) {
        this.clock = clock;
        senders = new BoundedEntries<>(maxBytes);
    }

    /** Returns a connection's address as a stored message shows its born host. */
    private static String addressOf(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }

    private static int length(@Nullable String name) {
        return name == null ? 0 : name.length();
    }

    private static @Nullable String shortened(@Nullable String name) {
        return name == null || name.length() <= MAX_NAME_CHARS ? name : name.substring(0, MAX_NAME_CHARS);
    }

    /**
     * Counts the messages that the leader has accepted. A follower that forwards a send counts none, and only notes its
     * client.
     *
     * @param address the client's connection, even if another node has forwarded the call
     */
    public void sent(
            Call call, String topic, InetSocketAddress address, String producerGroup, int messages, long sizeBytes) {
        long nowMs = clock.millis();
        String user = call.caller().user();
        Key key = new Key(topic, address, user == null || user.isEmpty() ? null : shortened(user));
        Sends sends = senders.get(key);
        if (sends == null) {
            String id = shortened(call.client().clientId());
            sends = senders.add(
                    key,
                    new Sends(
                            key,
                            id,
                            id == null ? shortened(producerGroup) : null,
                            id == null && call.mayBeForwarded(),
                            nowMs));
        }
        if (call.isOneway()) {
            sends.hasOneway = true;
        }
        sends.add(nowMs, messages, sizeBytes);
    }

    /**
     * Returns the senders of a topic.
     *
     * @param idsByAddress the client ids of the connections that have sent a heartbeat
     */
    public Senders of(String topic, Map<InetSocketAddress, String> idsByAddress) {
        long nowMs = clock.millis();
        List<Sender> found = new ArrayList<>();
        senders.forEach((key, sends) -> {
            if (key.topic.equals(topic) && nowMs - sends.lastMs < REMEMBERED_MS) {
                found.add(sends.toSender(key, idsByAddress, nowMs));
            }
        });
        return Senders.busiest(found, senders.hasDroppedSince(nowMs - REMEMBERED_MS), List.of());
    }

    /** A stock remoting client's connection that has sent to a topic. */
    public record StockSender(String topic, InetSocketAddress address, String group, boolean hasOneway) {}

    /** Returns the connections of stock remoting clients that this replica remembers. */
    public List<StockSender> stockSenders() {
        List<StockSender> found = new ArrayList<>();
        senders.forEach((key, sends) -> {
            if (sends.isStock && sends.group != null) {
                found.add(new StockSender(key.topic, key.address, sends.group, sends.hasOneway));
            }
        });
        return found;
    }

    /** Returns whether a stock remoting client has sent within a time. */
    public boolean hasStockClients(long withinMs) {
        long sinceMs = clock.millis() - withinMs;
        AtomicBoolean found = new AtomicBoolean();
        senders.forEach((key, sends) -> found.compareAndSet(false, sends.isStock && sends.lastMs >= sinceMs));
        return found.get();
    }

    void deleted(Set<String> topics) {
        senders.removeIf(key -> topics.contains(key.topic));
    }

    long heapBytes() {
        return senders.bytes();
    }
}
