package io.ringmq.broker.offset;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.store.record.ProposedRecord;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Queries a group's next offset in a queue, on the leader. The query is linearizable: the response reflects every
 * earlier commit, including one-way commits, and those commits are in the log by then, so that no later response is
 * older.
 *
 * <p>A group that has consumed from the topic gets {@link RingView#nextOffset}. A new group starts at 0 in a queue that
 * is {@linkplain InitialOffsets#isCompleteAndRecent complete and recent}, unless it opts out. Otherwise, a stock consumer
 * that skips old messages is started {@linkplain InitialOffsets#atTheEnd at the end}; other consumers get no offset and
 * choose their own start.
 */
public final class OffsetQuery implements Operation<OffsetQuery.Request, OptionalLong> {
    /**
     * The time after its first query during which a new group is considered to be still choosing its start. The SDK
     * chooses queue by queue and commits each choice immediately.
     */
    static final long DECIDING_MS = 3_000;

    /** The maximum number of tracked new groups. Beyond it, the oldest is evicted and may receive old messages. */
    private static final int MAX_DECIDING = 1_024;

    private final Proposals proposals;
    private final RingView view;
    private final OffsetCommits commits;
    private final LongSupplier logEnd;
    private final Predicate<String> startsAtTheEnd;
    private final RingRuntime runtime;
    /** The uptime of each new group's first query, oldest first. */
    private final Map<NewGroup, Long> deciding = new LinkedHashMap<>();

    /**
     * A query for a group and a queue.
     *
     * @param zeroIfNotFound false if a new group always chooses its own start
     */
    public record Request(String group, String topic, int queueId, boolean zeroIfNotFound) {}

    private record NewGroup(String group, String topic) {}

    /**
     * Creates the operation.
     *
     * @param startsAtTheEnd tests whether a group's connected consumers are configured to skip old messages
     */
    OffsetQuery(
            Proposals proposals,
            RingView view,
            OffsetCommits commits,
            LongSupplier logEnd,
            Predicate<String> startsAtTheEnd,
            RingRuntime runtime) {
        this.proposals = proposals;
        this.view = view;
        this.commits = commits;
        this.logEnd = logEnd;
        this.startsAtTheEnd = startsAtTheEnd;
        this.runtime = runtime;
    }

    /** Runs the query. The result is empty if the group has to choose its own start. */
    @Override
    public void run(Call call, Request query, Outcome<OptionalLong> outcome) {
        Runnable respond = () -> proposals.read(outcome.after(caughtUp -> respond(call, query, outcome)), () -> true);
        commits.settled(
                query.group(),
                query.topic(),
                query.queueId(),
                () -> {
                    if (needsInitialOffsets(query)) {
                        runtime.workers().resume(call, () -> start(call, query, respond));
                    } else {
                        respond.run();
                    }
                },
                () -> outcome.refused(OffsetCommits.UNSETTLED));
    }

    /** Runs on a Raft thread. Without a committed offset the index is read, which needs a worker. */
    private void respond(Call call, Request query, Outcome<OptionalLong> outcome) {
        long committed = view.committedOffset(query.group(), query.topic(), query.queueId());
        if (committed >= 0) {
            outcome.done(OptionalLong.of(committed));
        } else {
            runtime.workers().resume(call, () -> outcome.from(this::offset).done(query));
        }
    }

    private boolean needsInitialOffsets(Request query) {
        return query.zeroIfNotFound()
                && view.topic(query.topic()) != null
                && commits.mayHaveOffsets(query.group())
                && startsAtTheEnd.test(query.group())
                && view.isNewGroup(query.group(), query.topic());
    }

    /** Stores the initial offsets of a new group. If that fails, the consumer looks up the end of the queue itself. */
    private void start(Call call, Request query, Runnable then) {
        List<ProposedRecord> records = InitialOffsets.atTheEnd(
                view, logEnd.getAsLong(), query.group(), query.topic(), ends -> commits.cost(call, ends));
        if (records.isEmpty()) {
            then.run();
            return;
        }
        commits.flush();
        proposals.propose(records, Outcome.of(results -> then.run(), why -> then.run()));
    }

    private OptionalLong offset(Request query) {
        long offset = query.zeroIfNotFound() ? orZero(query) : unlessDeciding(query);
        // A first commit may have been applied during these reads, which then mix two states.
        long committed = view.committedOffset(query.group(), query.topic(), query.queueId());
        offset = committed >= 0 ? committed : offset;
        if (offset >= 0) {
            return OptionalLong.of(offset);
        }
        commits.stale().allowAnyStart(query.group(), query.topic(), query.queueId());
        return OptionalLong.empty();
    }

    private long orZero(Request query) {
        long next = view.nextOffset(query.group(), query.topic(), query.queueId());
        return next < 0 && InitialOffsets.isCompleteAndRecent(view, logEnd.getAsLong(), query.topic(), query.queueId())
                ? 0
                : next;
    }

    private long unlessDeciding(Request query) {
        long committed = view.committedOffset(query.group(), query.topic(), query.queueId());
        if (committed >= 0 || view.topic(query.topic()) == null || query.group().length() > GroupNames.MAX_LENGTH) {
            return committed;
        }
        long next = view.nextOffset(query.group(), query.topic(), query.queueId());
        return isDeciding(new NewGroup(query.group(), query.topic()), next < 0) ? -1 : next;
    }

    private synchronized boolean isDeciding(NewGroup newGroup, boolean isNew) {
        long nowMs = runtime.uptimeMs().getAsLong();
        if (isNew) {
            deciding.remove(newGroup);
            deciding.put(newGroup, nowMs);
            if (deciding.size() > MAX_DECIDING) {
                deciding.remove(deciding.keySet().iterator().next());
            }
        }
        Long sinceMs = deciding.get(newGroup);
        return sinceMs != null && nowMs - sinceMs < DECIDING_MS;
    }
}
