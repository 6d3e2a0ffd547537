package io.ringmq.client.call;

import io.ringmq.client.internal.Internal;
import io.ringmq.client.route.TopicRouting;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.header.EpochFields;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.ZoneFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Timeouts;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the pulls of a queue to the replica that the last response suggested for this client's zone. Falls back to the
 * leader if there is no suggestion or that replica fails. Other suggestions, such as Apache RocketMQ's, are ignored.
 * Each pull names the epoch of the group's progress that was last seen, so that no replica serves it from an earlier one.
 * Thread-safe.
 */
@Internal
public final class ZonePulls {
    /** The response codes of a pull that carry a next offset. */
    public static final Set<Integer> PULLED = Set.of(
            ResponseCode.SUCCESS,
            ResponseCode.PULL_NOT_FOUND,
            ResponseCode.PULL_RETRY_IMMEDIATELY,
            ResponseCode.PULL_OFFSET_MOVED);

    /**
     * The time for which a failed replica is avoided. The leader may suggest a replica that it can reach but this
     * client cannot.
     */
    static final long AVOIDED_MS = 30_000;

    /**
     * The most suggestions, and the most epochs, that are cached. At this limit a cache is cleared, and the next responses
     * fill it again.
     */
    private static final int MAX_QUEUES = 65_536;

    private static final long LEADER_ID = 0;
    private static final Logger LOG = LoggerFactory.getLogger(ZonePulls.class);

    private final LeaderCalls calls;
    private final @Nullable String zone;
    private final Map<MessageQueue, Long> suggested = new ConcurrentHashMap<>();
    private final Map<MessageQueue, Long> epochs = new ConcurrentHashMap<>();
    private final Map<String, Long> avoidedUntilMs = new ConcurrentHashMap<>();

    /**
     * Creates a sender.
     *
     * @param zone the client's zone; null if brokers are to infer it from the client's address
     */
    public ZonePulls(LeaderCalls calls, @Nullable String zone) {
        this.calls = calls;
        this.zone = zone;
    }

    /**
     * Sends a pull like {@link LeaderCalls#call}, with {@linkplain CallLimits#inBackground background} limits. An
     * attempt at a suggested replica does not count against the limits. Only the first attempt commits an offset, because
     * another member may have the queue by the time of a retry.
     */
    public CompletableFuture<Command> pull(CallLimits limits, MessageQueue queue, Command pull) {
        long epoch = epochs.getOrDefault(queue, 0L);
        Command request = EpochFields.withSeenEpoch(zone == null ? pull : ZoneFields.from(zone, pull), epoch);
        Long brokerId = suggested.remove(queue);
        CompletableFuture<Command> response = brokerId == null
                ? atLeader(limits, queue, request)
                : calls.route(queue.topic(), false)
                        .thenCompose(route ->
                                at(suggestedAddress(route, queue.brokerName(), brokerId), limits, queue, request));
        return response.thenApply(pulled -> {
            recordEpoch(queue, epoch, EpochFields.seenEpoch(pulled));
            return recordSuggestion(queue, pulled);
        });
    }

    /** Records the epoch in a response to QUERY_CONSUMER_OFFSET, at whose offset the pulls of a queue may continue. */
    public void offsetQueried(MessageQueue queue, Command response) {
        recordEpoch(queue, EpochFields.NONE, EpochFields.epoch(response));
    }

    /**
     * Keeps the later epoch, because responses may overtake each other. A replica that was sent the known epoch reports an
     * earlier one only after it has caught up, so the ring has then started over.
     */
    private void recordEpoch(MessageQueue queue, long sent, long reported) {
        if (reported == EpochFields.NONE || reported == sent) {
            return;
        }
        if (epochs.size() >= MAX_QUEUES) {
            epochs.clear();
        }
        epochs.merge(queue, reported, (known, next) -> known == sent ? next : Math.max(known, next));
    }

    /**
     * Returns the address of a suggested replica, or null if a call to the leader would start there anyway. A route
     * lists its leader only under id 0, so an id missing from the route refers to that leader.
     */
    private @Nullable String suggestedAddress(TopicRouting route, String ring, long brokerId) {
        String routedLeader = route.replica(ring, LEADER_ID);
        String named = route.replica(ring, brokerId);
        String address = named == null ? routedLeader : named;
        String learned = calls.routes().learnedLeader(ring);
        return Objects.equals(address, learned == null ? routedLeader : learned) ? null : address;
    }

    private CompletableFuture<Command> atLeader(CallLimits limits, MessageQueue queue, Command request) {
        AtomicBoolean isRetry = new AtomicBoolean();
        Target.Source source = (routing, avoided) -> new Target(
                queue.brokerName(), isRetry.getAndSet(true) ? PullMessageHeader.withoutCommit(request) : request);
        return calls.call(limits.inBackground(), refresh -> calls.route(queue.topic(), refresh), source);
    }

    private CompletableFuture<Command> at(
            @Nullable String address, CallLimits limits, MessageQueue queue, Command request) {
        if (address == null || isAvoided(address)) {
            return atLeader(limits, queue, request);
        }
        return calls.client()
                .invoke(address, request, Timeouts.ofResponse(limits.attemptTimeoutMs()))
                .handle((response, failure) -> {
                    if (response != null && PULLED.contains(response.code())) {
                        return CompletableFuture.completedFuture(response);
                    }
                    // A refusal of this one pull says nothing about the replica.
                    if (response == null || LeaderCalls.UNAVAILABLE.contains(response.code())) {
                        avoid(address, response == null ? String.valueOf(failure) : response.remark());
                    }
                    return atLeader(limits, queue, PullMessageHeader.withoutCommit(request));
                })
                .thenCompose(Function.identity());
    }

    private boolean isAvoided(String address) {
        Long untilMs = avoidedUntilMs.get(address);
        return untilMs != null && calls.nowMs() < untilMs;
    }

    private void avoid(String address, @Nullable String reason) {
        long nowMs = calls.nowMs();
        avoidedUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
        if (avoidedUntilMs.putIfAbsent(address, nowMs + AVOIDED_MS) == null) {
            LOG.debug("reading from the leader instead of {}: {}", address, reason);
        }
    }

    private Command recordSuggestion(MessageQueue queue, Command response) {
        if (PULLED.contains(response.code()) && ZoneFields.isSuggestedByZone(response)) {
            long brokerId = PullMessageResponseHeader.parse(response).suggestedBrokerId();
            if (suggested.size() >= MAX_QUEUES) {
                suggested.clear();
            }
            forgetOtherLeader(queue.brokerName(), response.fields().get(LeaderFields.ADDRESS));
            if (brokerId != LEADER_ID) {
                suggested.put(queue, brokerId);
            }
        }
        return response;
    }

    /**
     * Forgets the learned leader if a response names a different one. The reported leader is not cached instead,
     * because its release may not signal when it stops leading.
     */
    private void forgetOtherLeader(String ring, @Nullable String reportedLeader) {
        String learned = reportedLeader == null ? null : calls.routes().learnedLeader(ring);
        if (learned != null && !learned.equals(reportedLeader)) {
            calls.routes().forgetLeader(ring, learned);
        }
    }
}
