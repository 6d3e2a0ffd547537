package io.ringmq.server.explain;

import static io.ringmq.server.explain.GroupFacts.BEHIND_MS;

import io.ringmq.remoting.message.TopicNames;
import io.ringmq.server.explain.Draft.Blocked;
import io.ringmq.server.explain.GroupEvidence.Queue;
import io.ringmq.server.explain.GroupFacts.Batch;
import io.ringmq.server.explain.GroupFacts.QueueFacts;
import io.ringmq.server.explain.GroupFacts.QueueRead;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the queues of a group that stand still or are overloaded, and why. */
final class QueueChecks {
    /** A queue that stands still for this long is stuck, however slow its consumer is in other queues. */
    static final long CERTAINLY_STUCK_MS = 300_000;

    /** An ordered stock consumer stays with one queue for at most this long. */
    private static final long TURN_MS = 60_000;

    /** Stock consumers send their commits to a former leader until they poll their routes. */
    private static final long ROUTE_POLL_MS = 30_000;

    /** A consumer that is moving to another node may be missing from the members for a moment. */
    private static final long DEPARTED_MS = 5_000;

    private static final int FAILED_DELIVERIES = 2;
    private static final int MANY_JOINS = 3;
    private static final int DRAIN_FACTOR = 2;
    private static final int MIN_HOT_LAG = 20;
    private static final double HOT_SHARE = 0.75;
    private static final int HOT_FACTOR = 3;

    private final GroupEvidence evidence;

    /** The clients that work through an old backlog. Their queues take turns, so each stands still for a while. */
    private final Set<String> slowClients = new HashSet<>();

    /** The locked queues that are not having their turn at a backlog. */
    private final Map<String, List<Queue>> restingByOwner = new HashMap<>();

    private QueueChecks(GroupEvidence evidence) {
        this.evidence = evidence;
        Set<String> behindTopics = evidence.queues().stream()
                .filter(Queue::isBehind)
                .map(queue -> queue.topic().name())
                .collect(Collectors.toSet());
        for (Queue queue : evidence.queues()) {
            String client = evidence.clientOf(queue);
            if (client != null && queue.facts().stillMs() < BEHIND_MS && hadBacklog(queue, behindTopics)) {
                slowClients.add(client);
            }
            String owner = queue.facts().lockOwner();
            if (owner != null && !(queue.isBehind() && queue.facts().stillMs() < BEHIND_MS)) {
                restingByOwner.computeIfAbsent(owner, any -> new ArrayList<>()).add(queue);
            }
        }
    }

    /** A queue that was emptied in one turn is no longer behind, but then its topic is consumed faster than it is fed. */
    private static boolean hadBacklog(Queue queue, Set<String> behindTopics) {
        return queue.isBehind()
                || (behindTopics.contains(queue.topic().name())
                        && queue.topic().outPerSecond()
                                > DRAIN_FACTOR * queue.topic().inPerSecond());
    }

    /** Returns the findings, those of the oldest messages first. */
    static List<Draft> of(GroupEvidence evidence) {
        if (!evidence.hasConsumers() || evidence.broadcasts()) {
            return List.of();
        }
        QueueChecks checks = new QueueChecks(evidence);
        List<Draft> found = new ArrayList<>();
        evidence.queues().stream()
                .filter(queue -> queue.facts().lag() > 0
                        && queue.lite() == null
                        && queue.progress().enabled()
                        && queue.topic().readable())
                .sorted(Comparator.comparingLong(Queue::lagMs).reversed())
                .forEach(queue -> checks.standstill(queue).ifPresent(draft -> {
                    found.add(checks.about(queue, draft));
                    if (draft.cause() != Cause.QUEUE_WAITS && evidence.joinsWithin(queue.waitedMs()) >= MANY_JOINS) {
                        found.add(Cause.CONSUMERS_RESTART.with());
                    }
                }));
        evidence.queues().stream()
                .collect(Collectors.groupingBy(
                        queue -> queue.ring() + "/" + queue.topic().name(), TreeMap::new, Collectors.toList()))
                .values()
                .forEach(queues -> checks.hotQueue(queues).ifPresent(found::add));
        return Collections.unmodifiableList(found);
    }

    private Optional<Draft> standstill(Queue queue) {
        String archiveProblem = queue.progress().archiveProblem();
        String lockOwner = queue.facts().lockOwner();
        Batch batch = queue.facts().batch();
        if (batch != null) {
            return inFlight(queue, batch);
        }
        if (queue.facts().archived() && archiveProblem != null) {
            return Optional.of(Cause.ARCHIVE_AWAY.with("detail", archiveProblem));
        }
        if (lockOwner != null && evidence.isGone(lockOwner)) {
            return when(queue.lagMs() >= DEPARTED_MS, Cause.LOCK_OF_DEPARTED.with());
        }
        QueueRead read = queue.read();
        boolean isRead = lockOwner != null || (read != null && !evidence.hasLeft(read.address()));
        return isRead && !queue.topic().pops() ? pulled(queue) : unread(queue);
    }

    private Optional<Draft> inFlight(Queue queue, Batch batch) {
        boolean hasLeft = batch.holder() != null
                ? evidence.isGone(batch.holder())
                : batch.address() != null && evidence.hasLeft(batch.address());
        if (batch.ordered() && batch.deliveries() >= FAILED_DELIVERIES) {
            return Optional.of(Cause.ORDERED_FAILS.with());
        }
        if (hasLeft) {
            return when(
                    batch.ageMs() >= DEPARTED_MS && batch.visibleInMs() >= DEPARTED_MS,
                    Cause.BATCH_OF_DEPARTED.with("remaining", Duration.ofMillis(batch.visibleInMs())));
        }
        // A consumer asks for a retry by keeping the message in flight for the delay.
        boolean awaitsRetry =
                batch.holder() == null && TopicNames.isRetry(queue.topic().name());
        boolean isLeftBehind =
                batch.overtaken() >= batch.inFlight() || queue.progress().acknowledgedMs() >= BEHIND_MS;
        boolean isStuck = batch.ordered() ? queue.facts().stillMs() >= BEHIND_MS : isLeftBehind;
        boolean isKnown = batch.holder() != null
                || batch.address() != null
                || queue.progress().leaderMs() >= GroupEvidence.SETTLE_MS;
        return when(
                !awaitsRetry
                        && isKnown
                        && batch.ageMs() >= BEHIND_MS
                        && (isStuck || batch.ageMs() >= CERTAINLY_STUCK_MS),
                stuck(batch.ordered(), batch.ageMs()));
    }

    private Optional<Draft> pulled(Queue queue) {
        QueueRead read = queue.read();
        long ownMs = read == null ? evidence.joinedMs() : read.sinceMs();
        long stillMs = Math.min(queue.waitedMs(), evidence.attendedMs(ownMs, queue.waitedMs()));
        if (!queue.readAtLeader()) {
            stillMs = Math.min(stillMs, queue.progress().leaderMs() - ROUTE_POLL_MS);
        }
        boolean isThrottled = evidence.collect(GroupFacts::quotas).findAny().isPresent();
        // A new member has had no time to show that it is as slow as the others.
        boolean isSlow = ownMs < BEHIND_MS ? !slowClients.isEmpty() : slowClients.contains(evidence.clientOf(queue));
        if (stillMs >= (isThrottled ? CERTAINLY_STUCK_MS : isSlow ? longestWaitMs(queue) : BEHIND_MS)) {
            return Optional.of(stuck(queue.facts().lockOwner() != null, stillMs));
        }
        return when(stillMs >= BEHIND_MS && !isThrottled, Cause.QUEUE_WAITS.with("age", Duration.ofMillis(stillMs)));
    }

    /** Returns how long a queue of a slow client may wait. An ordered one waits only while other queues end their turns. */
    private long longestWaitMs(Queue queue) {
        String owner = queue.facts().lockOwner();
        if (owner == null) {
            return CERTAINLY_STUCK_MS;
        }
        long endedTurns = restingByOwner.getOrDefault(owner, List.of()).stream()
                .filter(other -> other.facts().stillMs() < queue.waitedMs())
                .limit(CERTAINLY_STUCK_MS / TURN_MS)
                .count();
        return Math.min((endedTurns + 1) * TURN_MS + GroupEvidence.SETTLE_MS, CERTAINLY_STUCK_MS);
    }

    private static Draft stuck(boolean ordered, long forMs) {
        return (ordered ? Cause.ORDERED_BLOCKED : Cause.UNFINISHED_MESSAGE).with("age", Duration.ofMillis(forMs));
    }

    private Optional<Draft> unread(Queue queue) {
        long silentMs = queue.topic().pops()
                ? Math.min(evidence.idleMs(), queue.progress().acknowledgedMs())
                : queue.read() == null ? Long.MAX_VALUE : queue.read().lastMs();
        long unreadMs = Math.min(
                Math.min(silentMs, queue.waitedMs()), evidence.attendedMs(evidence.joinedMs(), queue.waitedMs()));
        return when(
                unreadMs >= GroupEvidence.SETTLE_MS
                        && (queue.topic().subscribed()
                                || TopicNames.isRetry(queue.topic().name())),
                Cause.UNREAD_QUEUE.with());
    }

    /** Takes the queues of one topic in one ring. */
    private Optional<Draft> hotQueue(List<Queue> queues) {
        Queue top = Collections.max(
                queues, Comparator.comparingLong(queue -> queue.facts().lag()));
        long arrived =
                queues.stream().mapToLong(queue -> queue.facts().arrived()).sum();
        double share = (double) top.facts().arrived() / Math.max(1, arrived);
        boolean isHot = queues.size() > 1
                && top.isBehind()
                && top.topic().started()
                && top.topic().subscribed()
                && top.facts().lag()
                        >= Math.max(MIN_HOT_LAG, HOT_SHARE * top.topic().lag())
                && share >= Math.min(HOT_SHARE, (double) HOT_FACTOR / queues.size());
        return when(isHot, about(top, Cause.HOT_QUEUE.with("percent", Math.round(100 * share))));
    }

    private Draft about(Queue queue, Draft draft) {
        QueueFacts facts = queue.facts();
        String client = evidence.clientOf(queue);
        String ringQueue = queue.ring() + ":" + facts.queue();
        Draft placed = draft.with(
                        "topic", facts.topic(), "ring", queue.ring(), "queue", facts.queue(), "ringQueue", ringQueue)
                .with(
                        "place",
                        facts.topic() + " " + ringQueue,
                        "messages",
                        facts.lag(),
                        "client",
                        client == null ? "?" : client);
        long offset = Objects.requireNonNullElse(facts.nextOffset(), facts.offset());
        return offset < 0
                ? placed.with("message", "?")
                : placed.with("offset", offset, "nextOffset", offset + 1, "message", "@" + offset)
                        .about(new Blocked(queue.ring(), facts.topic(), facts.queue(), offset, client));
    }

    private static Optional<Draft> when(boolean holds, Draft draft) {
        return holds ? Optional.of(draft) : Optional.empty();
    }
}
