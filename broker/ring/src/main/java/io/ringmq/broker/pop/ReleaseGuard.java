package io.ringmq.broker.pop;

import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.proposal.Proposals;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader between the release of a lost response and its {@linkplain PopReplays replay}, so that no
 * message is both replayed and released. Replays leave no mark in the state, so a held batch can be released only in
 * the term of its pop, and only until its first replay. Thread-safe.
 */
final class ReleaseGuard {
    /** The number of popped batches that are tracked, in about 2 MiB. A further batch can only be replayed. */
    static final int MAX_BATCHES = 8_192;

    private static final long NO_TERM = -1;

    private final Proposals proposals;
    private final PopState pops;
    private final PopPolling polling;

    /** The held batches that this node has popped or replayed. Each survey keeps only the unconfirmed ones. */
    private final Map<Key, Gate> gates = new ConcurrentHashMap<>();

    private record Key(PopBatch batch, boolean inOrder) {
        /** Ignores the start offset of an ordered batch, which moves on with each acknowledgement. */
        static Key of(PopBatch batch, boolean inOrder) {
            return new Key(inOrder ? new PopBatch(batch.queue(), 0, batch.popTimeMs()) : batch, inOrder);
        }
    }

    /** Admits the releases of one batch, and counts those that have no outcome yet. */
    private static final class Gate {
        private long openInTerm;
        private int releases;

        Gate(long openInTerm) {
            this.openInTerm = openInTerm;
        }

        synchronized boolean enter(long term) {
            if (term != openInTerm) {
                return false;
            }
            releases++;
            return true;
        }

        /** Returns whether a replay has waited for this release. */
        synchronized boolean leave() {
            releases--;
            return releases == 0 && openInTerm == NO_TERM;
        }

        synchronized boolean close() {
            openInTerm = NO_TERM;
            return releases == 0;
        }
    }

    ReleaseGuard(Proposals proposals, PopState pops, PopPolling polling) {
        this.proposals = proposals;
        this.pops = pops;
        this.polling = polling;
    }

    /**
     * Allows releases of a batch that was just popped, unless a replay was faster.
     *
     * @param term the term, read before the pop was proposed
     */
    void popped(PopBatch batch, boolean inOrder, long term) {
        Key key = Key.of(batch, inOrder);
        if (gates.size() < MAX_BATCHES && isUnconfirmed(key)) {
            gates.putIfAbsent(key, new Gate(term));
        }
    }

    /**
     * Refuses all further releases of a batch, and returns whether it may be replayed now. If not, the waiting pops
     * are woken when its last release has ended.
     */
    boolean beginReplay(PopBatch batch, boolean inOrder) {
        return gates.computeIfAbsent(Key.of(batch, inOrder), any -> new Gate(NO_TERM))
                .close();
    }

    void retainUnconfirmed() {
        gates.keySet().removeIf(key -> !isUnconfirmed(key));
    }

    /** Returns the leader's side of {@link PopFeature#releaseLost}. It never blocks. */
    Operation<PopReceipt, Done> operation(PopChecks checks, ChangeInvisibleTimeOperation changes) {
        return (call, receipt, outcome) -> {
            Refusal notLeading = proposals.notLeading();
            if (notLeading != null) {
                outcome.refused(notLeading);
            } else if (checks.acceptsQueue(receipt.deliveryId(), outcome)) {
                PopChecks.requirePossible(receipt);
                Outcome<Done> admitted = admit(receipt, outcome);
                try {
                    changes.run(
                            call,
                            new ChangeInvisibleTimeOperation.Request(receipt, 0),
                            admitted.from(any -> Done.DONE));
                } catch (RuntimeException e) {
                    admitted.failed(e);
                }
            }
        };
    }

    /** Returns the outcome that ends the release, or throws its refusal. */
    private Outcome<Done> admit(PopReceipt receipt, Outcome<Done> outcome) {
        Key key = Key.of(receipt.deliveryId().batch(), receipt.deliveryId().inOrder());
        if (!hasHolder(key)) {
            return outcome;
        }
        Gate gate = gates.get(key);
        if (gate == null || !gate.enter(proposals.term())) {
            throw new RefusedException(
                    Refusal.Reason.NOT_IN_FLIGHT,
                    "message " + receipt.offset() + " is not released, because another response may have delivered it");
        }
        // An outcome that throws on the calling thread is completed again, as failed.
        AtomicBoolean hasLeft = new AtomicBoolean();
        return outcome.always(() -> {
            if (!hasLeft.getAndSet(true) && gate.leave()) {
                polling.wakeEach(key.batch.queue());
            }
        });
    }

    private boolean hasHolder(Key key) {
        if (key.inOrder) {
            OrderedBatch ordered = ordered(key);
            return ordered != null && !ordered.holder().isEmpty();
        }
        PopCheckpoint checkpoint = pops.find(key.batch);
        return checkpoint != null && !checkpoint.holder().isEmpty();
    }

    private boolean isUnconfirmed(Key key) {
        if (key.inOrder) {
            OrderedBatch ordered = ordered(key);
            return ordered != null
                    && !ordered.inFlightFor(Renewal.UNCONFIRMED_MS).isEmpty();
        }
        PopCheckpoint checkpoint = pops.find(key.batch);
        return checkpoint != null && checkpoint.invisibleMs() == Renewal.UNCONFIRMED_MS;
    }

    private @Nullable OrderedBatch ordered(Key key) {
        OrderedBatch ordered = pops.orderedBatch(key.batch.queue());
        return ordered != null && ordered.popTimeMs() == key.batch.popTimeMs() ? ordered : null;
    }
}
