package io.ringmq.broker.offset;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientWorkers;
import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.store.queue.Boundary;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The operations that commit an offset and search a queue for an offset. {@link OffsetQuery} reads committed offsets.
 * Thread-safe.
 */
public final class OffsetOperations {
    /**
     * How long after the start of a read barrier the leader trusts it for searches by time. That is too short for another leader to be
     * elected and to delete the topic.
     */
    static final long CONFIRMED_MS = 20;

    private final Proposals proposals;
    private final RingView view;
    private final OffsetCommits commits;
    private final ConsumerActivity activity;
    private final ClientWorkers workers;
    private final LongSupplier uptimeMs;
    private volatile long confirmedUntilMs = Long.MIN_VALUE;

    /**
     * A group's progress in a queue.
     *
     * @param offset the next offset that the group will consume
     */
    public record Commit(String group, String topic, int queueId, long offset) {}

    /** A position in a queue. */
    public enum Position {
        /** The oldest message. */
        MIN,
        /** The position after the last message. */
        MAX,
        /** The first message stored at or after a time. */
        FIRST_SINCE,
        /** The last message stored at or before a time. */
        LAST_UNTIL
    }

    /**
     * A search for a position in a queue.
     *
     * @param timestampMs ignored for {@link Position#MIN} and {@link Position#MAX}
     */
    public record Search(String topic, int queueId, Position position, long timestampMs) {}

    OffsetOperations(
            Proposals proposals, RingView view, OffsetCommits commits, RingRuntime runtime, ConsumerActivity activity) {
        this.activity = activity;
        workers = runtime.workers();
        uptimeMs = runtime.uptimeMs();
        this.proposals = proposals;
        this.view = view;
        this.commits = commits;
    }

    /** Commits an offset on the leader. The result is the offset, once it is replicated. */
    void commit(Call call, Commit commit, Outcome<Long> outcome) {
        commits.commit(call, validate(commit), outcome.from(results -> commit.offset()));
    }

    /**
     * Buffers an offset on any node and completes immediately. Most clients commit one-way, and commit again within
     * seconds.
     */
    void commitUnawaited(Call call, Commit commit, Outcome<Long> outcome) {
        commits.commit(call, validate(commit));
        if (view.hasProgress(commit.group(), commit.topic())) {
            activity.commits(call, commit.group(), commit.topic(), commit.queueId());
        }
        outcome.done(commit.offset());
    }

    /** Commits an offset that a follower has forwarded; see {@link OffsetCommits#advance}. */
    void advance(Call call, Commit commit, Outcome<Long> outcome) {
        commits.advance(call, validate(commit), outcome.from(results -> commit.offset()));
    }

    void commitIfAbsent(Call call, Commit commit, Outcome<Long> outcome) {
        commits.commitIfAbsent(call, validate(commit), outcome.from(results -> commit.offset()));
    }

    private OffsetCommit validate(Commit commit) {
        String reason = GroupNames.reasonProgressReadOnly(commit.group());
        if (reason != null) {
            throw new RefusedException(Reason.INVALID, reason);
        }
        if (commit.queueId() < 0 || commit.offset() < 0) {
            throw new RefusedException(
                    Reason.INVALID,
                    "offset " + commit.offset() + " of queue " + commit.queueId() + " is illegal: neither number may be"
                            + " negative");
        }
        // A follower may not have applied the topic's creation yet. It refuses later, because it is not the leader.
        if (proposals.isLeader() && view.topic(commit.topic()) == null) {
            throw new RefusedException(Reason.UNKNOWN_TOPIC, "Topic " + commit.topic() + " not exist!");
        }
        return new OffsetCommit(commit.group(), commit.topic(), commit.queueId(), commit.offset());
    }

    /**
     * Finds the offset of a position, on any replica. Consumers start from the result, so the search takes account of every
     * message that was acknowledged before it.
     */
    void search(Call call, Search search, Outcome<Long> outcome) {
        if (search.position() == Position.MAX) {
            proposals.read(outcome, () -> find(search));
        } else if (search.position() == Position.MIN || !isConfirmedLeader()) {
            readOnWorker(call, outcome, () -> find(search));
        } else {
            workers.resume(
                    call,
                    () -> ColdReadException.runOrRepeat(() -> searchByTime(call, search, outcome), outcome::failed));
        }
    }

    private boolean isConfirmedLeader() {
        return proposals.isLeader() && uptimeMs.getAsLong() < confirmedUntilMs;
    }

    /** Further messages cannot change a result that already has a later message, so it needs no read barrier of its own. */
    private void searchByTime(Call call, Search search, Outcome<Long> outcome) {
        long last = view.maxOffset(search.topic(), search.queueId()) - 1;
        long found = last > 0 ? find(search) : last;
        if (found < last) {
            outcome.done(found);
        } else {
            readOnWorker(call, outcome, () -> find(search));
        }
    }

    /** Passes a read barrier and then reads on a worker, because reading the store would stall a Raft thread. */
    private void readOnWorker(Call call, Outcome<Long> outcome, Supplier<Long> reader) {
        Runnable read = () -> ColdReadException.runOrRepeat(() -> outcome.done(reader.get()), outcome::failed);
        long untilMs = uptimeMs.getAsLong() + CONFIRMED_MS;
        proposals.read(
                outcome.after(caughtUp -> {
                    confirmedUntilMs = untilMs;
                    workers.resume(call, read);
                }),
                () -> true);
    }

    private long find(Search search) {
        String topic = search.topic();
        int queueId = search.queueId();
        requireTopic(topic);
        return switch (search.position()) {
            case MIN -> view.minOffset(topic, queueId);
            case MAX -> view.maxOffset(topic, queueId);
            case FIRST_SINCE -> view.offsetByTimestamp(topic, queueId, search.timestampMs(), Boundary.LOWER);
            case LAST_UNTIL -> view.offsetByTimestamp(topic, queueId, search.timestampMs(), Boundary.UPPER);
        };
    }

    /** Finds the store time of a queue's oldest message, or -1 if there is none. Linearizable, like {@link #search}. */
    void earliestStoreTime(Call call, String topic, int queueId, Outcome<Long> outcome) {
        readOnWorker(call, outcome, () -> {
            requireTopic(topic);
            return view.storeTimeMs(topic, queueId, view.minOffset(topic, queueId))
                    .orElse(-1);
        });
    }

    private void requireTopic(String name) {
        if (view.topic(name) == null) {
            throw new RefusedException(Reason.UNKNOWN_TOPIC, "topic[" + name + "] not exist");
        }
    }
}
