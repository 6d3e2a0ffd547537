package io.ringmq.server.explain;

import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.GroupFacts.Batch;
import io.ringmq.server.explain.GroupFacts.Member;
import io.ringmq.server.explain.GroupFacts.Progress;
import io.ringmq.server.explain.GroupFacts.QueueFacts;
import io.ringmq.server.explain.GroupFacts.QueueRead;
import io.ringmq.server.explain.GroupFacts.Reader;
import io.ringmq.server.explain.GroupFacts.TopicFacts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The facts of all replicas about a group, joined. Not thread-safe. */
final class GroupEvidence {
    /** The longest time between two requests of a consumer that waits for messages. */
    static final long ACTIVE_MS = 35_000;

    /** The time in which stock clients find a new leader, and then commit. */
    static final long SETTLE_MS = 45_000;

    /** How far later joins can put off a verdict on messages that wait. */
    private static final long MAX_RENEWAL_MS = 40_000;

    /** A finished message shows for this long that a group works. */
    private static final long PROOF_MS = 60_000;

    private final String group;
    private final List<Replica> replicas;
    private final Map<String, Progress> progress = new TreeMap<>();
    private final Map<String, Member> members = new TreeMap<>();
    private final Map<String, String> idByAddress = new HashMap<>();
    private final Map<String, List<Reader>> readers = new HashMap<>();
    private final List<Queue> queues = new ArrayList<>();

    /** The facts of one replica. */
    record Replica(String ring, String address, GroupFacts facts) {}

    /**
     * A queue with the newest read that any replica has seen.
     *
     * @param readAtLeader whether the leader saw that read
     */
    record Queue(
            String ring,
            Progress progress,
            TopicFacts topic,
            QueueFacts facts,
            @Nullable QueueRead read,
            boolean readAtLeader) {
        /** Returns the group's lite topics if this is the queue of their parent. */
        GroupFacts.@Nullable LiteFacts lite() {
            GroupFacts.LiteFacts lite = progress.lite();
            return lite != null && lite.isParent() && lite.parent().equals(topic.name()) ? lite : null;
        }

        long lagMs() {
            return Objects.requireNonNullElse(facts.lagMs(), 0L);
        }

        /** Returns the time for which its first message has waited without any progress in the queue. */
        long waitedMs() {
            return Math.min(facts.stillMs(), lagMs());
        }

        /** Returns whether a message passes the filter, and is not merely kept in flight for the delay of its retry. */
        boolean isDue() {
            Batch batch = facts.batch();
            return facts.lag() > (batch != null && TopicNames.isRetry(topic.name()) ? batch.inFlight() : 0)
                    && !Objects.equals(facts.nextOffset(), facts.endOffset());
        }

        /** Returns the time for which the queue has stood still while its present reader has had it. */
        long stillWithReaderMs() {
            return Math.min(facts.stillMs(), read == null ? 0 : read.sinceMs());
        }

        /** Returns whether each offset of the backlog has a message. */
        boolean isDense() {
            return facts.lag() >= facts.endOffset() - facts.offset();
        }

        boolean isBehind() {
            return facts.lag() > 0 && lagMs() >= GroupFacts.BEHIND_MS;
        }
    }

    private record Place(String ring, String topic, int queue) {}

    private record Seen(QueueRead read, boolean atLeader) {}

    GroupEvidence(String group, List<Replica> replicas) {
        this.group = group;
        this.replicas = replicas;
        Map<Place, Seen> reads = new HashMap<>();
        for (Replica replica : replicas) {
            addClients(replica.facts);
            Progress own = replica.facts.progress();
            if (own != null) {
                // A deposed leader may not have noticed yet.
                progress.merge(replica.ring, own, (one, other) -> one.leaderMs() <= other.leaderMs() ? one : other);
            }
            replica.facts
                    .reads()
                    .forEach(read -> reads.merge(
                            new Place(replica.ring, read.topic(), read.queue()),
                            new Seen(read, own != null),
                            (one, other) -> one.read.lastMs() <= other.read.lastMs() ? one : other));
        }
        progress.forEach((ring, own) -> addQueues(ring, own, reads));
    }

    private void addClients(GroupFacts facts) {
        for (Reader reader : facts.readers()) {
            readers.computeIfAbsent(reader.address(), any -> new ArrayList<>()).add(reader);
            String id = reader.id() == null ? reader.member() : reader.id();
            if (id != null) {
                idByAddress.put(reader.address(), id);
            }
        }
        for (Member member : facts.members()) {
            // A replica that has restarted learns of old members anew.
            members.merge(member.id(), member, (one, other) -> one.joinedMs() >= other.joinedMs() ? one : other);
            idByAddress.put(member.address(), member.id());
            if (member.formerAddress() != null) {
                idByAddress.putIfAbsent(member.formerAddress(), member.id());
            }
        }
    }

    private void addQueues(String ring, Progress own, Map<Place, Seen> reads) {
        Map<String, TopicFacts> topics =
                own.topics().stream().collect(Collectors.toMap(TopicFacts::name, topic -> topic));
        for (QueueFacts queue : own.queues()) {
            Seen seen = reads.get(new Place(ring, queue.topic(), queue.queue()));
            queues.add(new Queue(
                    ring,
                    own,
                    Objects.requireNonNull(topics.get(queue.topic())),
                    queue,
                    seen == null ? null : seen.read,
                    seen != null && seen.atLeader));
        }
    }

    String group() {
        return group;
    }

    /** Like {@link #collect}, for a part that an earlier release leaves out. */
    <T> Stream<T> collectNew(Function<GroupFacts, @Nullable List<T>> part) {
        return collect(facts -> Objects.requireNonNullElse(part.apply(facts), List.of()));
    }

    List<Replica> replicas() {
        return replicas;
    }

    <T> Stream<T> collect(Function<GroupFacts, List<T>> part) {
        return replicas.stream().flatMap(replica -> part.apply(replica.facts).stream());
    }

    /** Returns the progress by ring, for the rings whose leader has responded. */
    Map<String, Progress> progress() {
        return progress;
    }

    Stream<TopicFacts> topics() {
        return progress.values().stream().flatMap(own -> own.topics().stream());
    }

    List<Queue> queues() {
        return queues;
    }

    Collection<Member> members() {
        return members.values();
    }

    boolean exists() {
        return hasConsumers()
                || collect(GroupFacts::denials).findAny().isPresent()
                || collectNew(GroupFacts::failedLogins).anyMatch(GroupFacts.FailedLogin::namesGroup)
                || progress.values().stream().anyMatch(Progress::exists);
    }

    boolean broadcasts() {
        return progress.values().stream().anyMatch(Progress::broadcasts);
    }

    boolean pops() {
        return topics().anyMatch(TopicFacts::pops);
    }

    long lag() {
        return topics().mapToLong(TopicFacts::lag).sum();
    }

    /** Returns whether a consumer is connected. Some ask for messages without sending heartbeats. */
    boolean hasConsumers() {
        return !members.isEmpty()
                || collect(GroupFacts::reads).anyMatch(read -> read.lastMs() < ACTIVE_MS && !hasLeft(read.address()));
    }

    /** Returns the time since the group last asked any replica for messages. */
    long idleMs() {
        return collect(GroupFacts::reads).mapToLong(QueueRead::lastMs).min().orElse(Long.MAX_VALUE);
    }

    /** Returns the time since the newest member joined. */
    long joinedMs() {
        return members.values().stream().mapToLong(Member::joinedMs).min().orElse(Long.MAX_VALUE);
    }

    /**
     * Returns the time that the consumers have had for messages that wait. A new consumer starts it again, but only within a bound
     * from the first one that joined while they waited.
     *
     * @param ownMs the time that the present consumers have had
     */
    long attendedMs(long ownMs, long waitedMs) {
        long firstMs = collectNew(GroupFacts::joinsMs)
                .filter(ageMs -> ageMs <= waitedMs)
                .max(Long::compare)
                .orElse(0L);
        return Math.max(ownMs, firstMs - MAX_RENEWAL_MS);
    }

    /** Returns how many joins one replica has seen within a time. */
    long joinsWithin(long timeMs) {
        return replicas.stream()
                .mapToLong(replica -> Stream.ofNullable(replica.facts.joinsMs())
                        .flatMap(List::stream)
                        .filter(ageMs -> ageMs <= timeMs)
                        .count())
                .max()
                .orElse(0);
    }

    /** Returns whether a leader has lately seen the group finish a message. */
    boolean finishesMessages() {
        return queues.stream()
                .anyMatch(queue -> Math.min(
                                queue.facts.wasReset() ? Long.MAX_VALUE : queue.facts.stillMs(),
                                queue.progress.acknowledgedMs())
                        < Math.min(PROOF_MS, queue.progress.leaderMs()));
    }

    /** Returns the age of each queue's oldest message that is due, and that the group wants. */
    LongStream waitingMs() {
        return queues.stream().flatMapToLong(queue -> {
            GroupFacts.LiteFacts lite = queue.lite();
            if (lite != null) {
                return lite.oldest().stream()
                        .filter(topic -> !hasConsumers() || isWanted(topic))
                        .mapToLong(GroupFacts.LiteTopicFacts::lagMs);
            }
            boolean isWanted = queue.topic.subscribed() || members.isEmpty() || TopicNames.isRetry(queue.topic.name());
            return isWanted && queue.isDue() ? LongStream.of(queue.lagMs()) : LongStream.empty();
        });
    }

    /** Returns whether a lite topic has a connected subscriber. */
    boolean isWanted(GroupFacts.LiteTopicFacts topic) {
        return topic.subscribers().stream().anyMatch(client -> client.equals("*") || !isGone(client));
    }

    boolean hasNewLeader() {
        return progress.values().stream().anyMatch(own -> own.leaderMs() < SETTLE_MS);
    }

    @Nullable
    Member member(@Nullable String id) {
        return id == null ? null : members.get(id);
    }

    boolean isGone(String clientId) {
        return knowsAllMembers() && !members.containsKey(clientId);
    }

    private boolean knowsAllMembers() {
        return replicas.stream().allMatch(replica -> replica.facts.allMembers());
    }

    /**
     * Returns whether a connection has ended, and its client is no member on another one. A connection that came through
     * another node counts as ended once it is silent.
     */
    boolean hasLeft(String address) {
        List<Reader> seen = readers.getOrDefault(address, List.of());
        return member(idByAddress.get(address)) == null
                && knowsAllMembers()
                && seen.stream()
                        .noneMatch(reader -> reader.open() == null ? reader.lastMs() < ACTIVE_MS : reader.open());
    }

    /** Returns the client id of a connection, or else its address. */
    String nameOf(String address) {
        return idByAddress.getOrDefault(address, address);
    }

    /** Returns the client that has the queue's oldest unfinished message, or else the one that reads the queue, or null. */
    @Nullable
    String clientOf(Queue queue) {
        Batch batch = queue.facts.batch();
        if (batch != null) {
            return batch.holder() != null ? batch.holder() : batch.address() == null ? null : nameOf(batch.address());
        }
        if (queue.facts.lockOwner() != null) {
            return queue.facts.lockOwner();
        }
        return queue.read == null || hasLeft(queue.read.address()) ? null : nameOf(queue.read.address());
    }
}
