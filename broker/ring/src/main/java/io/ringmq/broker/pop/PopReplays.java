package io.ringmq.broker.pop;

import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.pop.BatchHolders.HeldBatch;
import io.ringmq.broker.pop.BatchHolders.Holder;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.RingView;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.record.ProposedRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to their holder again, under the same receipts, if no {@link Renewal} has confirmed their arrival.
 * Either the response or only the renewal may have been lost, so no other consumer may receive them. Only the leader
 * decides about a held batch, but every replica tracks elections. Thread-safe.
 */
final class PopReplays {
    /**
     * How long surveys wake pops for a batch that has become due. A pop that puts off a replay makes the batch due before
     * it begins to wait, so it can miss one wake-up.
     */
    private static final long WAKE_PERIOD_MS = 2_000;

    private final Proposals proposals;
    private final PopState pops;
    private final RingView view;
    private final PopReader reader;
    private final PopPolling polling;
    private final LitePolling litePolling;
    private final PopClock times;
    private final OutageTracker outages;

    /**
     * The time at which each unconfirmed batch is overdue, by {@link #nowMs}. An ordered batch gets a new key as it
     * makes progress, which restarts its wait.
     */
    private final Map<HeldBatch, Long> dueMs = new ConcurrentHashMap<>();

    /** The overdue batches, which wait for their holder's next pop. Each survey replaces the map. */
    private volatile Map<Holder, List<HeldBatch>> overdue = Map.of();

    PopReplays(
            Proposals proposals,
            PopState pops,
            RingView view,
            PopReader reader,
            PopPolling polling,
            LitePolling litePolling,
            PopClock times) {
        this.proposals = proposals;
        this.pops = pops;
        this.view = view;
        this.reader = reader;
        this.polling = polling;
        this.litePolling = litePolling;
        this.times = times;
        outages = new OutageTracker(times.monotonicMs());
    }

    BatchHolders holders() {
        return pops.holders();
    }

    OutageTracker outages() {
        return outages;
    }

    /** Returns a time that excludes leaderless periods, in which consumers can neither renew nor acknowledge. */
    private long nowMs() {
        return outages.withLeaderMs(times.monotonicMs());
    }

    /**
     * Handles the election of a new leader, after which the pop of any unconfirmed batch may have had an unknown
     * outcome. An ordered pop is retried with its attempt id; all other batches become due soon. An election never
     * postpones a batch.
     */
    synchronized void elected() {
        long nowMs = nowMs();
        forEachUnconfirmed((holder, held) -> dueMs.merge(
                held, nowMs + (held.inOrder() ? Renewal.INITIAL_INVISIBLE_MS : Renewal.AFTER_ELECTION_MS), Math::min));
        overdue = Map.of();
    }

    /**
     * Makes the batch of a lost response due, unless it is confirmed. Returns false if no other response can have delivered
     * the batch: it has no holder, and no consumer has suspended it.
     */
    boolean onLost(DeliveryId deliveryId) {
        PopBatch batch = deliveryId.batch();
        String holder = "";
        if (deliveryId.inOrder()) {
            OrderedBatch ordered = pops.orderedBatch(batch.queue());
            if (ordered != null && ordered.popTimeMs() == batch.popTimeMs()) {
                holder = ordered.holder();
                batch = new PopBatch(batch.queue(), ordered.firstInFlight(), batch.popTimeMs());
            }
        } else {
            PopCheckpoint checkpoint = pops.find(batch);
            holder = checkpoint == null ? "" : checkpoint.holder();
        }
        if (!holder.isEmpty()) {
            dueMs.put(new HeldBatch(batch, deliveryId.inOrder(), Renewal.UNCONFIRMED_MS), nowMs());
        }
        return !holder.isEmpty() || pops.lite().isSuspended(batch.queue());
    }

    /** Runs an action for each unconfirmed batch, and forgets all other batches. */
    private void forEachUnconfirmed(BiConsumer<Holder, HeldBatch> action) {
        Set<HeldBatch> unconfirmed = new HashSet<>();
        holders().all().forEach((holder, batches) -> {
            for (HeldBatch held : batches) {
                if (held.invisibleMs() == Renewal.UNCONFIRMED_MS) {
                    unconfirmed.add(held);
                    action.accept(holder, held);
                }
            }
        });
        dueMs.keySet().retainAll(unconfirmed);
    }

    /** Finds the overdue batches and wakes the pops that could receive them. Must be called every second. */
    synchronized void survey() {
        long nowMs = nowMs();
        Map<Holder, List<HeldBatch>> found = new HashMap<>();
        forEachUnconfirmed((holder, held) -> {
            if (nowMs >= dueMs.computeIfAbsent(held, any -> nowMs + Renewal.INITIAL_INVISIBLE_MS)) {
                found.computeIfAbsent(holder, any -> new ArrayList<>()).add(held);
            }
        });
        Set<HeldBatch> known = new HashSet<>();
        overdue.values().forEach(known::addAll);
        overdue = found;
        Set<GroupQueue> queues = new LinkedHashSet<>();
        found.forEach((holder, batches) -> batches.stream()
                .filter(held -> !known.contains(held) || nowMs - dueMs.getOrDefault(held, nowMs) < WAKE_PERIOD_MS)
                .map(held -> held.batch().queue())
                .forEach(queue -> {
                    if (queue.isVirtual()) {
                        litePolling.wakeEach(holder.group(), holder.clientId());
                    } else {
                        queues.add(queue);
                    }
                }));
        queues.forEach(polling::wakeEach);
    }

    /**
     * Responds to a pop with the batch of its own attempt, or with one that is overdue for its holder, regardless of how
     * many messages the pop requests.
     *
     * @param onWorker runs a task of the pop that reads the log
     * @param otherwise continues the pop if the batch turns out to be gone
     * @return false if there is no such batch or it cannot be replayed yet, in which case the pop has no response
     */
    boolean serve(PendingPop pop, Consumer<Runnable> onWorker, Runnable otherwise) {
        HeldBatch repeated = repeatedBy(pop.request());
        HeldBatch held = repeated == null ? claim(pop.request()) : repeated;
        List<Long> offsets = held == null ? List.of() : offsets(held);
        if (held == null || offsets.isEmpty()) {
            return false;
        }
        PopSelection selection;
        try {
            selection = select(held, offsets);
        } catch (ColdReadException e) {
            dueMs.replace(held, nowMs());
            throw e;
        }
        if (!pop.call().reserve(PopService.withHandles(pop, selection.bytes()))) {
            dueMs.replace(held, nowMs());
            return false;
        }
        if (repeated != null) {
            dueMs.replace(held, nowMs() + Renewal.INITIAL_INVISIBLE_MS);
        }
        PopBatch original = asFirstDelivered(held);
        Outcome<List<ApplyResult>> replaying = pop.outcome()
                .after(results -> onWorker.accept(
                        results.get(0) instanceof ApplyResult.Applied
                                        && !selection.entries().isEmpty()
                                        && recheck(held, selection)
                                ? () -> pop.outcome().done(reader.readAgain(pop.request(), selection, original))
                                : otherwise));
        proposals.propose(records(pop.request().holder(), held, offsets, selection), replaying);
        return true;
    }

    /**
     * Returns whether the holder still has every selected message, and makes the batch due again if not. A release
     * with an unknown outcome may have been applied since the selection.
     */
    private boolean recheck(HeldBatch held, PopSelection selection) {
        boolean isIntact = offsets(held).containsAll(selection.offsets());
        if (!isIntact) {
            dueMs.replace(held, nowMs());
        }
        return isIntact;
    }

    /** Returns the batch as its receipts name it. The key of an ordered batch moves on with each acknowledgement. */
    private PopBatch asFirstDelivered(HeldBatch held) {
        PopBatch key = held.batch();
        OrderedBatch ordered = held.inOrder() ? pops.orderedBatch(key.queue()) : null;
        return ordered == null
                ? key
                : new PopBatch(key.queue(), ordered.messages().get(0).offset(), key.popTimeMs());
    }

    /**
     * Returns the batch that a pop repeats. It keeps its receipts, because this pop may be a delayed call that the
     * consumer has given up, and the other call may have delivered them.
     */
    private @Nullable HeldBatch repeatedBy(PopRequest request) {
        if (request.isLite()) {
            return repeatedByLite(request);
        }
        OrderedBatch ordered = ofAttempt(request);
        if (ordered == null) {
            return null;
        }
        boolean isRenewed = ordered.inFlightFor(Renewal.UNCONFIRMED_MS).isEmpty();
        long invisibleMs = isRenewed ? Renewal.MAX_INVISIBLE_MS : Renewal.UNCONFIRMED_MS;
        PopBatch batch = new PopBatch(queueOf(request), ordered.firstInFlight(), ordered.popTimeMs());
        return ordered.inFlightFor(invisibleMs).isEmpty() ? null : new HeldBatch(batch, true, invisibleMs);
    }

    /** An attempt at lite topics may have taken many batches. This returns one, and makes the others due. */
    private @Nullable HeldBatch repeatedByLite(PopRequest request) {
        HeldBatch first = null;
        for (HeldBatch held : holders().all().getOrDefault(new Holder(request.group(), request.holder()), Set.of())) {
            OrderedBatch ordered = held.invisibleMs() == Renewal.UNCONFIRMED_MS
                    ? pops.orderedBatch(held.batch().queue())
                    : null;
            if (ordered != null && ordered.belongsTo(request.attempt())) {
                first = first == null ? held : first;
                dueMs.put(held, nowMs());
            }
        }
        return first;
    }

    private @Nullable OrderedBatch ofAttempt(PopRequest request) {
        boolean mayRepeat =
                request.inOrder() && request.queueId() >= 0 && !request.holder().isEmpty();
        OrderedBatch ordered = mayRepeat ? pops.orderedBatch(queueOf(request)) : null;
        return ordered != null && ordered.holder().equals(request.holder()) && ordered.belongsTo(request.attempt())
                ? ordered
                : null;
    }

    private static GroupQueue queueOf(PopRequest request) {
        return new GroupQueue(request.group(), request.topic(), request.queueId());
    }

    private @Nullable HeldBatch claim(PopRequest request) {
        long nowMs = nowMs();
        for (HeldBatch held : overdue.getOrDefault(new Holder(request.group(), request.holder()), List.of())) {
            Long batchDueMs = dueMs.get(held);
            if (batchDueMs != null
                    && nowMs >= batchDueMs
                    && matches(request, held)
                    && dueMs.replace(held, batchDueMs, nowMs + Renewal.INITIAL_INVISIBLE_MS)) {
                return held;
            }
        }
        return null;
    }

    private static boolean matches(PopRequest request, HeldBatch held) {
        GroupQueue queue = held.batch().queue();
        boolean isOfTopic = queue.topic().equals(request.topic())
                ? request.queueId() == PopRequest.ANY_QUEUE || request.queueId() == queue.queueId()
                : queue.topic().equals(PopTopics.retry(request.group(), request.topic()));
        return isOfTopic && held.inOrder() == request.inOrder() && queue.isVirtual() == request.isLite();
    }

    /** Returns the offsets of a batch that have a holder but may not have reached it. */
    List<Long> unconfirmedOffsets(PopBatch batch, boolean inOrder) {
        return offsets(new HeldBatch(batch, inOrder, Renewal.UNCONFIRMED_MS));
    }

    private List<Long> offsets(HeldBatch held) {
        PopBatch batch = held.batch();
        if (held.inOrder()) {
            OrderedBatch ordered = pops.orderedBatch(batch.queue());
            return ordered == null || ordered.popTimeMs() != batch.popTimeMs()
                    ? List.of()
                    : ordered.inFlightFor(held.invisibleMs());
        }
        PopCheckpoint checkpoint = pops.find(batch);
        return checkpoint == null || checkpoint.invisibleMs() != held.invisibleMs()
                ? List.of()
                : checkpoint.unresolved();
    }

    /** Selects those of the messages that are still in their queue. */
    private PopSelection select(HeldBatch held, List<Long> offsets) {
        GroupQueue queue = held.batch().queue();
        List<QueueEntry> entries =
                offsets.stream().flatMap(offset -> entryAt(queue, offset)).toList();
        OrderedBatch ordered = held.inOrder() ? pops.orderedBatch(queue) : null;
        List<Integer> deliveries = ordered == null
                ? List.of()
                : entries.stream()
                        .map(entry -> ordered.deliveries(entry.queueOffset()))
                        .toList();
        return new PopSelection(queue, -1, -1, entries, 0, deliveries);
    }

    private Stream<QueueEntry> entryAt(GroupQueue queue, long offset) {
        if (queue.isVirtual()) {
            return Stream.ofNullable(LiteSelector.entryAt(
                            view, queue.topic(), pops.lite().position(queue, offset)))
                    .map(entry -> LiteSelector.renumbered(entry, offset));
        }
        return view.read(queue.topic(), queue.queueId(), offset, 1).stream()
                .filter(entry -> entry.queueOffset() == offset);
    }

    /**
     * Returns the records of a replay. The first changes nothing, but proves that the holder still holds the messages.
     * The second acknowledges deleted messages, which no consumer would ever acknowledge.
     */
    private static List<ProposedRecord> records(
            String holder, HeldBatch held, List<Long> offsets, PopSelection selection) {
        ProposedRecord proof = new PopCommand.Renew(
                        held.batch(), held.inOrder(), holder, held.invisibleMs(), held.invisibleMs())
                .toRecord();
        List<Long> deleted = new ArrayList<>(offsets);
        deleted.removeAll(selection.offsets());
        return deleted.isEmpty()
                ? List.of(proof)
                : List.of(proof, new PopCommand.Ack(held.batch(), deleted, held.inOrder()).toRecord());
    }
}
