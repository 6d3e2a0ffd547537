package io.ringmq.server.explain;

import io.ringmq.server.explain.GroupEvidence.Replica;
import io.ringmq.server.explain.GroupFacts.Member;
import io.ringmq.server.explain.GroupFacts.Pull;
import io.ringmq.server.explain.GroupFacts.QueueRead;
import io.ringmq.server.explain.GroupFacts.Reader;
import io.ringmq.server.explain.GroupFacts.TopicFacts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares the members of a group in what they must agree on: by what they report, and by what they do. */
final class MemberChecks {
    /** Requests in transit can make a replaced connection seem to overlap with its successor. */
    private static final long OVERLAP_MS = 2_000;

    private final GroupEvidence evidence;
    private final List<Draft> found = new ArrayList<>();

    private MemberChecks(GroupEvidence evidence) {
        this.evidence = evidence;
    }

    static List<Draft> of(GroupEvidence evidence) {
        MemberChecks checks = new MemberChecks(evidence);
        if (!checks.differInModel() && !evidence.broadcasts()) {
            checks.clientIds();
            checks.subscriptions();
            checks.pullAndPop();
            checks.order();
            checks.sharedQueues();
        }
        return checks.found;
    }

    private boolean differInModel() {
        Map<Boolean, String> byModel = new HashMap<>();
        for (Member member : evidence.members()) {
            if (member.broadcasts() != null) {
                byModel.putIfAbsent(member.broadcasts(), member.id());
            }
        }
        String broadcasting = byModel.get(true);
        String sharing = byModel.get(false);
        if (broadcasting != null && sharing != null) {
            found.add(Cause.DIFFERENT_MODELS.with("client", broadcasting, "otherClient", sharing));
        }
        return byModel.size() > 1;
    }

    private boolean isActive(String address, long lastMs) {
        return lastMs < GroupEvidence.ACTIVE_MS && !evidence.hasLeft(address);
    }

    /** Returns the last pull of a queue if its consumer is still at work, and null otherwise. */
    private @Nullable Pull activePull(@Nullable QueueRead read) {
        Pull pull = read == null ? null : read.pull();
        return pull != null && isActive(pull.address(), pull.lastMs()) ? pull : null;
    }

    /** A stock consumer that pops reports the same type as one that pulls, so only their requests tell them apart. */
    private void pullAndPop() {
        Map<String, String> poppers = new HashMap<>();
        evidence.collect(GroupFacts::reads)
                .filter(read -> read.queue() == GroupFacts.ANY_QUEUE && isActive(read.address(), read.lastMs()))
                .forEach(read -> poppers.put(read.topic(), evidence.nameOf(read.address())));
        evidence.collect(GroupFacts::reads).forEach(read -> {
            Pull pull = activePull(read);
            String popper = poppers.get(read.topic());
            if (pull != null && popper != null && !popper.equals(evidence.nameOf(pull.address()))) {
                poppers.remove(read.topic());
                found.add(Cause.PULL_AND_POP.with(
                        "topic", read.topic(), "client", evidence.nameOf(pull.address()), "otherClient", popper));
            }
        });
    }

    /** An ordered consumer locks a queue before it pulls, but may lack its locks for a while after a failover. */
    private void order() {
        List<String> owners = evidence.queues().stream()
                .map(queue -> queue.facts().lockOwner())
                .filter(owner -> evidence.member(owner) != null)
                .distinct()
                .toList();
        if (owners.isEmpty() || evidence.hasNewLeader()) {
            return;
        }
        evidence.queues().stream()
                .filter(queue -> queue.facts().lockOwner() == null)
                .flatMap(queue -> Stream.ofNullable(queue.read()))
                .filter(read -> activePull(read) != null && read.sinceMs() - read.lastMs() >= GroupFacts.BEHIND_MS / 2)
                .map(read -> evidence.nameOf(read.address()))
                .filter(client -> evidence.member(client) != null && !owners.contains(client))
                .findFirst()
                .ifPresent(client ->
                        found.add(Cause.DIFFERENT_ORDER.with("client", owners.getFirst(), "otherClient", client)));
    }

    /** Joins move a queue back and forth too. */
    private void sharedQueues() {
        if (evidence.joinsWithin(GroupEvidence.SETTLE_MS) > 0) {
            return;
        }
        evidence.collect(GroupFacts::reads)
                .flatMap(read -> Stream.ofNullable(sharedQueue(read)))
                .findFirst()
                .ifPresent(found::add);
    }

    private @Nullable Draft sharedQueue(QueueRead read) {
        Pull pull = activePull(read);
        String rival = pull == null ? null : pull.rival();
        if (pull == null || rival == null) {
            return null;
        }
        Member one = evidence.member(evidence.nameOf(pull.address()));
        Member other = evidence.member(evidence.nameOf(rival));
        return one == null || other == null || one.equals(other)
                ? null
                : Cause.SHARED_QUEUE.with("topic", read.topic(), "client", one.id(), "otherClient", other.id());
    }

    /** A client has one connection to a replica, and behind one address just one to the whole ring. */
    private void clientIds() {
        Map<List<String>, Map<String, Reader>> byClient = new LinkedHashMap<>();
        for (Replica replica : evidence.replicas()) {
            String scope = replica.facts().oneAddress() ? replica.ring() : replica.address();
            replica.facts().readers().stream()
                    .filter(reader -> Boolean.TRUE.equals(reader.open())
                            && reader.id() == null
                            && reader.lastMs() < GroupEvidence.ACTIVE_MS)
                    .forEach(reader -> byClient.computeIfAbsent(
                                    List.of(scope, evidence.nameOf(reader.address())), any -> new TreeMap<>())
                            .put(reader.address(), reader));
        }
        byClient.entrySet().stream()
                .flatMap(client ->
                        overlap(client.getKey().get(1), client.getValue().values()).stream())
                .findFirst()
                .ifPresent(found::add);
    }

    private static Optional<Draft> overlap(String client, Collection<Reader> connections) {
        Reader newest = Collections.min(connections, Comparator.comparingLong(Reader::firstMs));
        return connections.stream()
                .filter(older -> !older.equals(newest) && older.lastMs() + OVERLAP_MS < newest.firstMs())
                .findFirst()
                .map(older -> Cause.SAME_CLIENT_ID.with(
                        "client", client, "address", older.address(), "otherAddress", newest.address()));
    }

    private void subscriptions() {
        Set<String> popped =
                evidence.topics().filter(TopicFacts::pops).map(TopicFacts::name).collect(Collectors.toSet());
        Set<String> reported = new HashSet<>();
        evidence.collect(GroupFacts::conflicts)
                // Consumers that pop do not divide the queues among themselves.
                .filter(conflict -> conflict.otherFilter() != null || !popped.contains(conflict.topic()))
                .filter(conflict -> reported.add(conflict.topic()))
                .forEach(conflict -> found.add((conflict.otherFilter() == null
                                ? Cause.DIFFERENT_TOPICS
                                : Cause.DIFFERENT_FILTERS)
                        .with("topic", conflict.topic(), "client", conflict.client(), "filter", conflict.filter())
                        .with(
                                "otherClient",
                                conflict.otherClient(),
                                "otherFilter",
                                Objects.requireNonNullElse(conflict.otherFilter(), ""))));
    }
}
