package io.ringmq.broker.traffic;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.server.access.Right;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.GroupFacts.Denial;
import io.ringmq.server.explain.GroupFacts.Pull;
import io.ringmq.server.explain.GroupFacts.QueueRead;
import io.ringmq.server.explain.GroupFacts.Reader;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which connections have read the queues of groups on this replica, and when the groups last made progress.
 * None of it is replicated, and it serves only to explain groups and messages. Thread-safe.
 */
public final class ConsumerActivity {
    /** The heap size of an entry with its key and an address, apart from names, which take a byte for each character. */
    private static final int ENTRY_BYTES = 312;

    private static final int MIN_SWAPS = 3;
    private static final int MAX_RANGES = 16;
    private static final int RANGE_BYTES = 96;
    private static final int MAX_ID_CHARS = 255;

    /** A commit names the reader of a queue only after this time without a read. A former reader commits once more. */
    private static final long READ_OUTWEIGHS_MS = 30_000;

    private static final long DENIAL_MS = 600_000;
    private static final int MAX_DENIALS = 10;

    /** The queue id of the entry whose offset counts a group's late acknowledgements. */
    private static final int LATE = -2;

    /** The count starts again after this time without one. */
    private static final long LATE_MS = 120_000;

    private final Clock clock;
    private final BoundedEntries<Key, Reads> queues;
    private final BoundedEntries<Key, Receivers> receivers;
    private final BoundedEntries<String, Client> clients;
    private final BoundedEntries<String, Identity> identities;
    private final BoundedEntries<GroupConnection, Departure> departures;
    private final BoundedEntries<DenialKey, Refused> denials;
    private final FailedLogins logins;
    private final Joins joins;

    private record Key(String group, String topic, int queueId) {

        int heapBytes() {
            return ENTRY_BYTES + group.length() + topic.length();
        }
    }

    private record GroupConnection(String group, String address) {}

    private record DenialKey(String group, String user, String address, Right right) {}

    /** The fields are not updated together, which at worst mixes two readers for a moment. */
    private final class Reads extends BoundedEntries.Entry {
        volatile @Nullable String address;
        volatile long sinceMs;
        volatile @Nullable String formerAddress;
        volatile long formerSinceMs;
        volatile long readMs;
        volatile long offset;
        volatile long progressMs = Long.MIN_VALUE;
        volatile boolean wasReset;
        volatile @Nullable String puller;
        volatile @Nullable String formerPuller;
        volatile long pulledMs;
        volatile long swappedMs;

        /** How often in a row the queue has gone back to its previous puller. */
        volatile int swaps;

        Reads(Key key, long nowMs) {
            super(key.heapBytes(), nowMs);
        }

        void readBy(String reader, long nowMs) {
            if (!reader.equals(address)) {
                formerSinceMs = clientSinceMs();
                formerAddress = address;
                sinceMs = nowMs;
                offset = 0;
                address = reader;
            }
            readMs = nowMs;
        }

        @SuppressWarnings("NonAtomicVolatileUpdate") // a lost count only delays a finding
        void pulledBy(String reader, long nowMs) {
            readBy(reader, nowMs);
            if (!reader.equals(puller)) {
                swaps = reader.equals(formerPuller) && nowMs - swappedMs < READ_OUTWEIGHS_MS ? swaps + 1 : 0;
                swappedMs = nowMs;
                formerPuller = puller;
                puller = reader;
            }
            pulledMs = nowMs;
        }

        @Nullable
        Pull lastPull(long nowMs) {
            String last = puller;
            boolean isShared = swaps >= MIN_SWAPS && nowMs - swappedMs < READ_OUTWEIGHS_MS;
            return last == null ? null : new Pull(last, nowMs - pulledMs, isShared ? formerPuller : null);
        }

        /** A client that reconnects goes on with the same messages. Its new connection may read before its heartbeat. */
        long clientSinceMs() {
            String former = memberAt(formerAddress);
            return former != null && former.equals(memberAt(address)) ? formerSinceMs : sinceMs;
        }
    }

    /** The connections that have popped a queue, by the first offset of each run. An empty address is unknown. */
    private static final class Receivers extends BoundedEntries.Entry {
        private final TreeMap<Long, String> runs = new TreeMap<>();

        Receivers(Key key, long nowMs) {
            super(key.heapBytes() + MAX_RANGES * RANGE_BYTES, nowMs);
        }

        /** The oldest runs are kept, because a message that is stuck is among them. */
        synchronized void add(long startOffset, String address, long unfinishedOffset) {
            runs.tailMap(startOffset, true).clear();
            Long needed = runs.floorKey(unfinishedOffset);
            if (needed != null) {
                runs.headMap(needed).clear();
            }
            String next = runs.size() >= MAX_RANGES - 1 ? "" : address;
            if (runs.isEmpty() || !runs.lastEntry().getValue().equals(next)) {
                runs.put(startOffset, next);
            }
        }

        synchronized @Nullable String at(long offset) {
            Map.Entry<Long, String> run = runs.floorEntry(offset);
            return run == null || run.getValue().isEmpty() ? null : run.getValue();
        }
    }

    private static final class Client extends BoundedEntries.Entry {
        final @Nullable String id;
        final long firstMs;
        final boolean isStock;
        volatile @Nullable Boolean open;

        Client(@Nullable String id, @Nullable Boolean open, boolean isStock, long nowMs) {
            super(ENTRY_BYTES + (id == null ? 0 : 2 * id.length()), nowMs);
            this.id = id;
            this.isStock = isStock;
            firstMs = nowMs;
            this.open = open;
        }
    }

    /** The client id in the heartbeats of a connection. It outlives the connection. */
    private static final class Identity extends BoundedEntries.Entry {
        final String id;

        Identity(String id, long nowMs) {
            super(ENTRY_BYTES + 2 * id.length(), nowMs);
            this.id = id;
        }
    }

    /** An unregistration, at the time of the entry's last use. */
    private static final class Departure extends BoundedEntries.Entry {
        Departure(String group, long nowMs) {
            super(ENTRY_BYTES + 2 * group.length(), nowMs);
        }
    }

    private static final class Refused extends BoundedEntries.Entry {
        final Predicate<String> persists;

        Refused(DenialKey key, Predicate<String> persists, long nowMs) {
            super(
                    2 * ENTRY_BYTES
                            + 2
                                    * (key.group.length()
                                            + key.user.length()
                                            + key.right.name().length()),
                    nowMs);
            this.persists = persists;
        }
    }

    ConsumerActivity(Clock clock, LongSupplier maxBytes) {
        this.clock = clock;
        queues = new BoundedEntries<>(() -> maxBytes.getAsLong() / 100 * 45);
        logins = new FailedLogins(clock, () -> maxBytes.getAsLong() / 100 * 2);
        joins = new Joins(clock, () -> maxBytes.getAsLong() / 100 * 3);
        receivers = new BoundedEntries<>(() -> maxBytes.getAsLong() / 100 * 25);
        clients = new BoundedEntries<>(() -> maxBytes.getAsLong() / 100 * 12);
        identities = new BoundedEntries<>(() -> maxBytes.getAsLong() / 100 * 7);
        departures = new BoundedEntries<>(() -> maxBytes.getAsLong() / 100 * 3);
        denials = new BoundedEntries<>(() -> maxBytes.getAsLong() / 100 * 3);
    }

    public FailedLogins logins() {
        return logins;
    }

    public Joins joins() {
        return joins;
    }

    /** Records a consumer's heartbeat, which names the client of a connection whose other requests do not. */
    public void identifies(Call call, String clientId) {
        if (call.client().clientId() == null && clientId.length() <= MAX_ID_CHARS) {
            long nowMs = clock.millis();
            identities.add(ClientWorkers.originOf(call).connection(), new Identity(clientId, nowMs)).lastMs = nowMs;
        }
    }

    /** Records that a consumer has unregistered. Its connection may stay open for the client's other groups. */
    public void leaves(Call call, String group) {
        if (group.length() <= MAX_ID_CHARS) {
            long nowMs = clock.millis();
            GroupConnection key =
                    new GroupConnection(group, ClientWorkers.originOf(call).connection());
            departures.add(key, new Departure(group, nowMs)).lastMs = nowMs;
        }
    }

    private boolean hasLeftSince(String group, String address, long timeMs) {
        Departure departure = departures.get(new GroupConnection(group, address));
        return departure != null && departure.lastMs >= timeMs;
    }

    private @Nullable String memberAt(@Nullable String address) {
        Identity identity = address == null ? null : identities.get(address);
        return identity == null ? null : identity.id;
    }

    /** Records a valid pull, whose consumer has received the messages before its offset. */
    public void pulls(Call call, String group, String topic, int queueId, long offset) {
        long nowMs = clock.millis();
        Reads reads = reads(new Key(group, topic, queueId), nowMs);
        reads.pulledBy(client(call, nowMs), nowMs);
        reads.offset = offset;
    }

    /** Records a pop of a topic that exists, by a group that does. */
    public void pops(Call call, String group, String topic) {
        long nowMs = clock.millis();
        reads(new Key(group, topic, GroupFacts.ANY_QUEUE), nowMs).readBy(client(call, nowMs), nowMs);
    }

    /**
     * Records the messages that a pop has received from one queue.
     *
     * @param unfinishedOffset the oldest message of the queue that the group has not finished
     */
    public void popped(Call call, String group, TopicQueue queue, long startOffset, long unfinishedOffset) {
        long nowMs = clock.millis();
        Key key = new Key(group, queue.topic(), queue.queueId());
        String address = client(call, nowMs);
        reads(key, nowMs).readBy(address, nowMs);
        Receivers known = receivers.get(key);
        Receivers runs = known == null ? receivers.add(key, new Receivers(key, nowMs)) : known;
        runs.lastMs = nowMs;
        runs.add(startOffset, address, unfinishedOffset);
    }

    /** Records a commit. A stock consumer whose buffer is full stops pulling, but goes on committing its queues. */
    public void commits(Call call, String group, String topic, int queueId) {
        long nowMs = clock.millis();
        Key key = new Key(group, topic, queueId);
        Reads known = queues.get(key);
        if (known == null || known.address == null || nowMs - known.readMs > READ_OUTWEIGHS_MS) {
            reads(key, nowMs).readBy(ClientWorkers.originOf(call).connection(), nowMs);
        }
    }

    /** Records that a commit has advanced a queue's offset. */
    public void advanced(String group, String topic, int queueId) {
        moved(new Key(group, topic, queueId), false);
    }

    /** Records a reset, after which the next message has not had its turn yet. */
    public void reset(String group, String topic, int queueId) {
        moved(new Key(group, topic, queueId), true);
    }

    private void moved(Key key, boolean byReset) {
        long nowMs = clock.millis();
        Reads reads = reads(key, nowMs);
        reads.wasReset = byReset;
        reads.progressMs = nowMs;
    }

    /** Returns whether a group has finished nothing in a queue since it was reset there. */
    public boolean wasReset(String group, String topic, int queueId) {
        Reads reads = queues.get(new Key(group, topic, queueId));
        return reads != null && reads.wasReset;
    }

    /** Records that popped messages of a queue were acknowledged. */
    public void acknowledged(String group, String topic, int queueId) {
        advanced(group, topic, queueId);
        advanced(group, "", GroupFacts.ANY_QUEUE);
    }

    /** Records an acknowledgement of a message that was no longer in flight. Only the apply thread calls this. */
    public void acknowledgedLate(String group) {
        long count = lateAcknowledgements(group);
        long nowMs = clock.millis();
        Reads late = reads(new Key(group, "", LATE), nowMs);
        late.offset = count + 1;
        late.progressMs = nowMs;
    }

    /** Returns the length of a group's current run of late acknowledgements. */
    public long lateAcknowledgements(String group) {
        Reads late = queues.get(new Key(group, "", LATE));
        return late == null || late.progressMs < clock.millis() - LATE_MS ? 0 : late.offset;
    }

    /**
     * Records that an authenticated user was refused a request of a group.
     *
     * @param group empty if the request names none
     * @param persists whether the right still keeps the user from consuming as a group
     */
    public void denied(String group, String user, String address, Right right, Predicate<String> persists) {
        long nowMs = clock.millis();
        DenialKey key = new DenialKey(group, user, address, right);
        denials.add(key, new Refused(key, persists, nowMs)).lastMs = nowMs;
    }

    private Reads reads(Key key, long nowMs) {
        Reads known = queues.get(key);
        Reads reads = known == null ? queues.add(key, new Reads(key, nowMs)) : known;
        reads.lastMs = nowMs;
        return reads;
    }

    private String client(Call call, long nowMs) {
        String address = ClientWorkers.originOf(call).connection();
        Client known = clients.get(address);
        if (known == null) {
            String id = call.client().clientId();
            known = clients.add(
                    address,
                    new Client(
                            id == null || id.length() > MAX_ID_CHARS ? null : id,
                            address.equals(call.client().hostAndPort())
                                    ? call.client().isOpen()
                                    : null,
                            id == null && call.mayBeForwarded(),
                            nowMs));
        } else if (Boolean.FALSE.equals(known.open) && call.client().isOpen()) {
            known.open = true;
        }
        known.lastMs = nowMs;
        return address;
    }

    public void disconnected(ClientEndpoint endpoint) {
        Client client = clients.get(endpoint.hostAndPort());
        if (client != null) {
            client.open = false;
        }
    }

    void deleted(Set<String> topics, Set<String> groups) {
        Predicate<Key> isDeleted = key -> topics.contains(key.topic) || groups.contains(key.group);
        queues.removeIf(isDeleted);
        receivers.removeIf(isDeleted);
        joins.deleted(groups);
    }

    /** Returns the last read of each queue of a group, unless its consumer has unregistered since. */
    public List<QueueRead> reads(String group) {
        long nowMs = clock.millis();
        List<QueueRead> found = new ArrayList<>();
        queues.forEach((key, reads) -> {
            String address = reads.address;
            if (address != null && key.group.equals(group) && !hasLeftSince(group, address, reads.readMs)) {
                found.add(new QueueRead(
                        key.topic,
                        key.queueId,
                        address,
                        nowMs - reads.readMs,
                        nowMs - reads.clientSinceMs(),
                        reads.lastPull(nowMs)));
            }
        });
        return found;
    }

    /** Returns what is known about a connection that has asked for messages, or null. */
    public @Nullable Reader reader(String address) {
        Client client = clients.get(address);
        long nowMs = clock.millis();
        return client == null
                ? null
                : new Reader(
                        address,
                        client.id,
                        nowMs - client.firstMs,
                        nowMs - client.lastMs,
                        client.open,
                        memberAt(address));
    }

    /** Returns the connection that has popped a message, or null if that is unknown. */
    public @Nullable String receiverOf(String group, String topic, int queueId, long offset) {
        Receivers runs = receivers.get(new Key(group, topic, queueId));
        return runs == null ? null : runs.at(offset);
    }

    /** Returns the connection that has pulled beyond a message, or null if there is none. */
    public @Nullable String pullerOf(String group, String topic, int queueId, long offset) {
        Reads reads = queues.get(new Key(group, topic, queueId));
        String address = reads == null || reads.offset <= offset ? null : reads.address;
        Client client = address == null ? null : clients.get(address);
        return client == null || Boolean.FALSE.equals(client.open) ? null : address;
    }

    /**
     * Returns the time since a group's progress in a queue, or with {@link GroupFacts#ANY_QUEUE} and no topic since its
     * last acknowledgement. If entries are being dropped, that progress may be forgotten, and the result is 0.
     */
    public long stillMs(String group, String topic, int queueId, long maxMs) {
        Reads reads = queues.get(new Key(group, topic, queueId));
        long nowMs = clock.millis();
        if (reads == null || reads.progressMs == Long.MIN_VALUE) {
            return isOverflowing() ? 0 : maxMs;
        }
        return Math.min(maxMs, nowMs - reads.progressMs);
    }

    /**
     * Returns the recent refusals of a group's requests whose cause persists.
     *
     * @param mayBeMeant whether a refusal for a topic, in a request that names no group, may concern this one
     */
    public List<Denial> denials(String group, Predicate<String> mayBeMeant) {
        long nowMs = clock.millis();
        List<Denial> found = new ArrayList<>();
        denials.forEach((key, refused) -> {
            if ((key.group.isEmpty() ? mayBeMeant.test(key.right.name()) : key.group.equals(group))
                    && nowMs - refused.lastMs < DENIAL_MS
                    && found.size() < MAX_DENIALS
                    && refused.persists.test(group)) {
                found.add(new Denial(
                        key.user,
                        key.address,
                        Right.displayName(key.right.actions().get(0)),
                        key.right.resource(),
                        nowMs - refused.lastMs));
            }
        });
        return found;
    }

    /** Returns whether queues that are in use have had to be dropped, so that their standstill would go unnoticed. */
    public boolean isOverflowing() {
        return queues.hasDroppedSince(clock.millis() - 2 * GroupFacts.BEHIND_MS);
    }

    /** Returns whether a stock remoting client has asked for messages on a connection. */
    public boolean isStock(ClientEndpoint endpoint) {
        Client client = clients.get(endpoint.hostAndPort());
        return client != null && client.isStock;
    }

    /** Returns whether a stock remoting client has asked for messages within a time. */
    public boolean hasStockClients(long withinMs) {
        long sinceMs = clock.millis() - withinMs;
        AtomicBoolean found = new AtomicBoolean();
        clients.forEach((address, client) -> found.compareAndSet(false, client.isStock && client.lastMs >= sinceMs));
        return found.get();
    }

    long heapBytes() {
        return queues.bytes()
                + receivers.bytes()
                + clients.bytes()
                + identities.bytes()
                + departures.bytes()
                + denials.bytes()
                + logins.heapBytes()
                + joins.heapBytes();
    }
}
