package io.ringmq.broker.failover;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.failover.RunningInfoQueries.Member;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.remoting.body.ClientBodies.RunningInfoBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.protocol.Language;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Finds out the {@link ConsumerKind} of each connected consumer. A heartbeat does not say whether a consumer is ordered, so each Java push consumer is
 * asked once, if that is safe. Thread-safe.
 */
final class ConsumerKinds {
    /** The most members that one round asks. */
    static final int MAX_QUERIES = 256;

    private static final int MAX_UNANSWERED = 4 * MAX_QUERIES;

    /** A stock consumer reports about 400 bytes for each of its queues. A larger response is not parsed. */
    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    /** Beyond this size of the responses that wait for the executor, further ones are dropped, and their members asked again. */
    private static final int MAX_WAITING_BYTES = 8 << 20;

    /** A client that has not responded is left alone for this long, also on a new connection, because the query may have stalled it. */
    static final long RETRY_MS = 120_000;

    private final ConsumerGroups consumers;
    private final ConsumerActivity activity;
    private final Executor executor;
    private final RunningInfoQueries queries = new RunningInfoQueries();
    private final Map<Member, ConsumerKind> known = new ConcurrentHashMap<>();
    /** When each client was asked, by its group and id, until it responds. */
    private final Map<List<String>, Long> unansweredMs = new ConcurrentHashMap<>();

    private final AtomicInteger waitingBytes = new AtomicInteger();

    ConsumerKinds(ConsumerGroups consumers, ConsumerActivity activity, Executor executor) {
        this.activity = activity;
        this.consumers = consumers;
        this.executor = executor;
    }

    /** Asks the members whose kind is unknown, and forgets those that have left. */
    void update(long nowMs) {
        unansweredMs.values().removeIf(askedMs -> nowMs - askedMs >= RETRY_MS);
        Set<Member> present = new HashSet<>();
        int asked = 0;
        for (String group : consumers.groups()) {
            for (GroupMember member : consumers.members(group).values()) {
                present.add(new Member(group, member.endpoint()));
                if (asked < MAX_QUERIES
                        && kind(group, member).isEmpty()
                        && unansweredMs.size() < MAX_UNANSWERED
                        && unansweredMs.putIfAbsent(List.of(group, member.clientId()), nowMs) == null
                        && queries.ask(group, member, response -> received(group, member, response))) {
                    asked++;
                }
            }
        }
        known.keySet().retainAll(present);
    }

    private void received(String group, GroupMember member, ClientEndpoint.Response response) {
        Member key = new Member(group, member.endpoint());
        unansweredMs.remove(List.of(group, member.clientId()));
        int bytes = response.body().remaining();
        if (bytes > MAX_RESPONSE_BYTES) {
            known.put(key, ConsumerKind.POLLS);
        } else if (waitingBytes.addAndGet(bytes) > MAX_WAITING_BYTES) {
            waitingBytes.addAndGet(-bytes);
        } else {
            executor.execute(() -> {
                waitingBytes.addAndGet(-bytes);
                known.put(key, judge(member, response));
            });
        }
    }

    /** The SDK's other consumers refuse the query, and no stock consumer does. */
    private static ConsumerKind judge(GroupMember member, ClientEndpoint.Response response) {
        try {
            return response.isSuccess()
                    ? ConsumerKind.ofJava(
                            member.version(),
                            RunningInfoBody.decode(response.body()).properties())
                    : ConsumerKind.FINDS_LEADER;
        } catch (MalformedBodyException unknownClient) {
            return ConsumerKind.POLLS;
        }
    }

    private Optional<ConsumerKind> kind(String group, GroupMember member) {
        if (member.endpoint().clientId() != null) {
            return Optional.of(ConsumerKind.FINDS_LEADER);
        }
        if (member.language() != Language.JAVA) {
            return Optional.of(ConsumerKind.POLLS);
        }
        if (mayLackOffsets(consumers.profileOfMember(group, member.clientId()))) {
            return Optional.of(activity.isStock(member.endpoint()) ? ConsumerKind.POLLS : ConsumerKind.FINDS_LEADER);
        }
        return Optional.ofNullable(known.get(new Member(group, member.endpoint())));
    }

    /**
     * Returns whether a consumer may hold queues without an offset, and so must not be asked. For its running info it would query those offsets, from
     * release 5.2 on in the thread pool that must also receive the responses. On one processor it then times out, reconnects, and is asked again.
     */
    private static boolean mayLackOffsets(@Nullable ConsumerProfile profile) {
        return profile != null
                && (profile.consumeType() == ConsumeType.CONSUME_ACTIVELY
                        || profile.consumeFromWhere() == ConsumeFromWhere.CONSUME_FROM_TIMESTAMP);
    }

    /**
     * The members of a group.
     *
     * @param kinds the kinds that are known among them
     */
    record Census(int members, Set<ConsumerKind> kinds, boolean isComplete) {}

    Census of(String group) {
        Map<String, GroupMember> members = consumers.members(group);
        Set<ConsumerKind> kinds = EnumSet.noneOf(ConsumerKind.class);
        boolean isComplete = true;
        for (GroupMember member : members.values()) {
            Optional<ConsumerKind> kind = kind(group, member);
            kind.ifPresent(kinds::add);
            isComplete &= kind.isPresent();
        }
        return new Census(members.size(), kinds, isComplete);
    }

    void clear() {
        known.clear();
        unansweredMs.clear();
    }
}
