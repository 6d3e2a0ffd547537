package io.ringmq.server.explain;

import io.ringmq.remoting.body.ClientBodies.RunningInfoBody;
import io.ringmq.remoting.body.ConsumerBuffers;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.Replies;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.cluster.Rings.Ring;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerRunningInfoHeader;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.server.explain.Draft.Blocked;
import io.ringmq.server.explain.GroupEvidence.Queue;
import io.ringmq.server.explain.GroupEvidence.Replica;
import io.ringmq.server.explain.GroupFacts.Batch;
import io.ringmq.server.explain.GroupFacts.Member;
import io.ringmq.server.explain.GroupFacts.Progress;
import io.ringmq.server.explain.GroupFacts.QueueFacts;
import io.ringmq.server.inspect.Queries.QueueQuery;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.RecordJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Explains why a consumer group is stuck: it gathers the facts, applies the checks, and asks the suspected clients. */
public final class GroupExplainer {
    private static final int MAX_FINDINGS_PER_CAUSE = 3;

    /** The age of a backlog at which the alert RingMQConsumerLag begins, too. */
    private static final long MAX_SETTLING_MS = 300_000;

    private static final Set<Cause> NAME_A_MESSAGE = EnumSet.of(
            Cause.BATCH_OF_DEPARTED,
            Cause.LISTENER_HANGS,
            Cause.ORDERED_FAILS,
            Cause.ORDERED_BLOCKED,
            Cause.UNFINISHED_MESSAGE,
            Cause.LITE_BLOCKED);

    private static final int MAX_CLIENTS = 8;
    private static final long BETWEEN_DUMPS_MS = 400;
    private static final long ELECTION_POLL_MS = 500;
    private static final int MAX_ELECTION_POLLS = 12;

    private final Rings rings;
    private final List<Ring> all;
    private final String group;
    private final Replies replies;
    private final GroupEvidence evidence;

    private GroupExplainer(Rings rings, String group) {
        this.rings = rings;
        this.group = group;
        all = rings.all();
        replies = rings.replicas(RecordJson.request(RequestCode.EXPLAIN_GROUP, new GroupFacts.Query(group)))
                .requireFound(group);
        evidence = new GroupEvidence(
                group,
                replies.succeeded()
                        .map(reply -> new Replica(
                                reply.ring(), reply.address(), RecordJson.decode(reply.body(), GroupFacts.class)))
                        .toList());
    }

    /**
     * Explains a group. Blocks for a few seconds at most.
     *
     * @param thorough whether to wait for an election to end, and to ask suspected Java clients for their threads and buffers
     * @throws ClusterException if there is no such group, the user may not see it, or no replica responds
     */
    public static Explanation explain(Rings rings, String group, boolean thorough) {
        GroupExplainer explainer = gather(rings, group, thorough ? MAX_ELECTION_POLLS : 0);
        RecordedLosses losses = RecordedLosses.of(new Rings(rings.client(), explainer.leaders()));
        List<Draft> ofQueues = QueueChecks.of(explainer.evidence);
        List<Draft> drafts = explainer.drafts(losses, thorough ? explainer.withClients(ofQueues) : ofQueues);
        return explainer.explanation(
                losses,
                drafts.stream().map(explainer::withMessageId).toList().stream()
                        .map(CompletableFuture::join)
                        .sorted(Comparator.comparing(Draft::cause))
                        .map(Draft::toFinding)
                        .distinct()
                        .toList());
    }

    private static GroupExplainer gather(Rings rings, String group, int maxPolls) {
        GroupExplainer explainer = new GroupExplainer(rings, group);
        for (int poll = 0; poll < maxPolls && explainer.all.stream().anyMatch(explainer::isElecting); poll++) {
            rings.client().transport().delay(ELECTION_POLL_MS).join();
            explainer = new GroupExplainer(rings, group);
        }
        return explainer;
    }

    /** Several replicas that respond without a leader are about to elect one. */
    private boolean isElecting(Ring ring) {
        return !evidence.progress().containsKey(ring.name())
                && replies.succeeded()
                                .filter(reply -> reply.ring().equals(ring.name()))
                                .count()
                        > 1;
    }

    /** Returns the rings whose leader has responded, with its address. */
    private List<Ring> leaders() {
        return evidence.progress().keySet().stream()
                .map(ring -> new Ring(ring, replicaWith(ring, facts -> facts.progress() != null), List.of()))
                .toList();
    }

    private List<Draft> drafts(RecordedLosses losses, List<Draft> ofQueues) {
        List<Draft> drafts = new ArrayList<>(silentRings());
        boolean isComplete = drafts.isEmpty();
        if (isComplete && !evidence.exists()) {
            throw ClusterException.notFound(group, "there is no group '" + group + "'");
        }
        drafts.addAll(GroupChecks.of(evidence));
        drafts.addAll(MemberChecks.of(evidence));
        drafts.addAll(ofQueues);
        drafts.addAll(LiteTopicChecks.of(evidence));
        losses.matching(group, null).map(RecordedLosses::draft).forEach(drafts::add);
        if (drafts.stream().anyMatch(draft -> draft.cause() == Cause.LITE_NO_PARENT)) {
            drafts.removeIf(draft -> draft.cause() == Cause.MISSING_TOPIC);
        }
        if (drafts.stream()
                .anyMatch(draft -> EnumSet.of(Cause.LITE_UNBOUND, Cause.LITE_WRONG_CONSUMER)
                        .contains(draft.cause()))) {
            drafts.removeIf(draft -> draft.cause() == Cause.UNREAD_QUEUE);
        }
        if (drafts.stream()
                .anyMatch(draft -> EnumSet.of(Cause.LOGIN_REFUSED, Cause.FAILED_LOGINS, Cause.MISSING_RIGHT)
                        .contains(draft.cause()))) {
            drafts.removeIf(draft -> draft.cause() == Cause.IDLE_GROUP);
        }
        // The rates say nothing about the future of a group that something holds up.
        if (drafts.stream().anyMatch(draft -> draft.cause().compareTo(Cause.UNREAD_QUEUE) <= 0)) {
            drafts.removeIf(draft -> EnumSet.of(Cause.FALLS_BEHIND, Cause.CATCHES_UP, Cause.HOT_QUEUE)
                    .contains(draft.cause()));
        }
        // The silent rings may have the topic, its other queues, or the backlog.
        drafts.removeIf(draft -> !isComplete
                && EnumSet.of(Cause.MISSING_TOPIC, Cause.LITE_NO_PARENT, Cause.IDLE_MEMBERS, Cause.IDLE_GROUP)
                        .contains(draft.cause()));
        conclude(drafts);
        Map<Cause, Integer> counts = new EnumMap<>(Cause.class);
        return drafts.stream()
                .distinct()
                .filter(draft -> draft.cause() == Cause.MESSAGES_LOST
                        || counts.merge(draft.cause(), 1, Integer::sum)
                                <= (draft.cause() == Cause.QUEUE_WAITS ? 1 : MAX_FINDINGS_PER_CAUSE))
                .map(this::withDefaults)
                .toList();
    }

    /**
     * Adds the verdict on a group for which no cause was found. Only the age of a message outlasts every restart, so that is
     * what bounds the time for which it can be too early to tell.
     */
    private void conclude(List<Draft> drafts) {
        OptionalLong oldestMs = evidence.waitingMs().max();
        boolean works =
                oldestMs.isEmpty() || (oldestMs.getAsLong() < GroupFacts.BEHIND_MS && evidence.finishesMessages());
        boolean isOpen = drafts.removeIf(draft -> draft.cause() == Cause.SETTLING);
        if (drafts.stream().anyMatch(draft -> draft.cause().compareTo(Cause.HEALTHY) < 0)) {
            return;
        }
        if (works && !isOpen) {
            drafts.add(Cause.HEALTHY.with());
        } else if (oldestMs.orElse(0) < MAX_SETTLING_MS) {
            drafts.add(Cause.SETTLING.with());
        } else {
            drafts.add(Cause.LONG_BEHIND.with("age", Duration.ofMillis(oldestMs.getAsLong())));
        }
    }

    private Draft withDefaults(Draft draft) {
        Draft named = draft.with("group", group, "members", evidence.members().size());
        return draft.arguments().containsKey("messages") ? named : named.with("messages", evidence.lag());
    }

    private List<Draft> silentRings() {
        List<Draft> silent = new ArrayList<>();
        for (Ring ring : all) {
            if (!evidence.progress().containsKey(ring.name())) {
                List<Reply> failed = replies.all().stream()
                        .filter(reply -> reply.ring().equals(ring.name()) && !reply.succeeded())
                        .toList();
                silent.add(Cause.RING_UNAVAILABLE.with(
                        "ring",
                        ring.name(),
                        "detail",
                        failed.isEmpty()
                                ? "an election is under way"
                                : failed.get(0).remark()));
            }
        }
        return silent;
    }

    private CompletableFuture<Draft> withMessageId(Draft draft) {
        Blocked blocked = draft.blocked();
        if (blocked == null || !NAME_A_MESSAGE.contains(draft.cause())) {
            return CompletableFuture.completedFuture(draft);
        }
        return messageId(blocked)
                .thenApply(id -> id.map(known -> draft.with("message", known)).orElse(draft));
    }

    /** Asks the Java clients whose queues have stood still for longest, and refines the findings about their queues. */
    private List<Draft> withClients(List<Draft> drafts) {
        Map<String, CompletableFuture<Optional<ClientFacts>>> asked = new HashMap<>();
        for (Draft draft : drafts) {
            Blocked blocked = openBlocker(draft);
            Member member = blocked == null ? null : evidence.member(blocked.client());
            if (blocked != null && member != null && member.language().equals("JAVA") && asked.size() < MAX_CLIENTS) {
                asked.computeIfAbsent(member.id(), id -> ask(blocked.ring(), id));
            }
        }
        boolean finishes = evidence.finishesMessages();
        boolean settled = evidence.joinedMs() >= GroupEvidence.SETTLE_MS;
        Map<List<?>, Queue> queues = new HashMap<>();
        evidence.queues()
                .forEach(queue -> queues.put(
                        List.of(
                                queue.ring(),
                                queue.facts().topic(),
                                queue.facts().queue()),
                        queue));
        List<Draft> refined = new ArrayList<>();
        for (Draft draft : drafts) {
            Blocked blocked = openBlocker(draft);
            CompletableFuture<Optional<ClientFacts>> answer = blocked == null ? null : asked.get(blocked.client());
            ClientFacts client = answer == null ? null : answer.join().orElse(null);
            Queue queue =
                    blocked == null ? null : queues.get(List.of(blocked.ring(), blocked.topic(), blocked.queue()));
            refined.addAll(
                    blocked == null || client == null || queue == null
                            ? List.of(draft)
                            : new ListenerChecks(client, finishes, settled)
                                    .refine(draft, blocked, queue.isDense(), queue.stillWithReaderMs()));
        }
        return refined;
    }

    private static @Nullable Blocked openBlocker(Draft draft) {
        return ListenerChecks.OPEN.contains(draft.cause()) ? draft.blocked() : null;
    }

    /** The result is empty if the user may not read the topic. */
    private CompletableFuture<Optional<String>> messageId(Blocked blocked) {
        Command request = RecordJson.request(
                RequestCode.BROWSE_QUEUE, new QueueQuery(blocked.topic(), blocked.queue(), blocked.offset(), 1));
        return rings.client()
                .send(blocked.ring(), replicaWith(blocked.ring(), facts -> facts.progress() != null), request)
                .thenApply(reply -> !reply.succeeded()
                        ? Optional.empty()
                        : RecordJson.decode(reply.body(), MessageBatch.class).messages().stream()
                                .findFirst()
                                .map(message -> Objects.requireNonNullElse(message.id(), message.offsetId())));
    }

    private @Nullable String replicaWith(String ring, Predicate<GroupFacts> wanted) {
        return evidence.replicas().stream()
                .filter(replica -> replica.ring().equals(ring) && wanted.test(replica.facts()))
                .min(Comparator.comparing(replica -> replica.facts().progress() == null))
                .map(Replica::address)
                .orElse(null);
    }

    private CompletableFuture<Optional<ClientFacts>> ask(String ring, String client) {
        String address = replicaWith(
                ring,
                facts -> facts.members().stream().anyMatch(member -> member.id().equals(client)));
        Command request = Command.request(
                RequestCode.GET_CONSUMER_RUNNING_INFO, new GetConsumerRunningInfoHeader(group, client, true));
        return rings.client()
                .send(ring, address, request)
                .thenCompose(first -> !first.succeeded()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : rings.client()
                                .transport()
                                .delay(BETWEEN_DUMPS_MS)
                                .thenCompose(paused -> rings.client().send(ring, address, request))
                                .thenApply(second ->
                                        second.succeeded() ? factsOf(client, first, second) : Optional.empty()));
    }

    private Optional<ClientFacts> factsOf(String client, Reply first, Reply second) {
        try {
            String before = RunningInfoBody.decode(first.body().duplicate()).threads();
            RunningInfoBody info = RunningInfoBody.decode(second.body().duplicate());
            String after = info.threads();
            if (before == null || after == null) {
                return Optional.empty();
            }
            String unmoved = ListenerStacks.unmoved(
                    ListenerStacks.of(before, group, client, evidence.pops()),
                    ListenerStacks.of(after, group, client, evidence.pops()));
            return Optional.of(new ClientFacts(info.properties(), buffersOf(second), unmoved));
        } catch (MalformedBodyException unknownFormat) {
            return Optional.empty();
        }
    }

    /** The thread dumps count even if the rest of a response has an unknown form. */
    private static ConsumerBuffers buffersOf(Reply reply) {
        try {
            return ConsumerBuffers.decode(reply.body());
        } catch (MalformedBodyException unknownFormat) {
            return ConsumerBuffers.NONE;
        }
    }

    private Explanation explanation(RecordedLosses losses, List<Finding> findings) {
        List<Explanation.QueueRow> queues = evidence.queues().stream()
                .sorted(Comparator.comparing(Queue::isBehind)
                        .reversed()
                        .thenComparingLong(queue -> queue.isBehind() ? -queue.lagMs() : 0)
                        .thenComparing(queue -> TopicNames.isRetry(queue.topic().name()))
                        .thenComparing(queue -> queue.topic().name())
                        .thenComparing(Queue::ring)
                        .thenComparingInt(queue -> queue.facts().queue()))
                .map(this::row)
                .toList();
        Map<String, Long> queuesByClient = queues.stream()
                .filter(queue -> !TopicNames.isRetry(queue.topic()))
                .map(Explanation.QueueRow::client)
                .filter(Objects::nonNull)
                .collect(Collectors.groupingBy(client -> client, Collectors.counting()));
        return new Explanation(
                group,
                Finding.showHealth(findings),
                findings,
                evidence.progress().size() == all.size() ? evidence.lag() : null,
                evidence.members().stream()
                        .map(member -> new Explanation.Consumer(
                                member.id(),
                                member.address(),
                                member.user(),
                                member.language(),
                                queuesByClient.getOrDefault(member.id(), 0L)))
                        .toList(),
                queues,
                evidence.progress().values().stream()
                        .mapToInt(Progress::totalQueues)
                        .sum(),
                Stream.concat(replies.problems().stream(), losses.problems().stream())
                        .toList());
    }

    private Explanation.QueueRow row(Queue queue) {
        QueueFacts facts = queue.facts();
        Batch batch = facts.batch();
        return new Explanation.QueueRow(
                facts.topic(),
                queue.ring(),
                facts.queue(),
                facts.offset(),
                facts.endOffset(),
                facts.lag(),
                facts.lagMs(),
                batch == null ? null : batch.inFlight(),
                evidence.clientOf(queue));
    }
}
