package io.ringmq.broker.verify;

import io.ringmq.broker.state.ArchiveState;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.OldRule;
import io.ringmq.server.admin.ReplicaDigestBody;
import io.ringmq.store.FatalErrors;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.FrozenState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The digest of this replica at one mark, computed in steps. Calls of {@link #step} and {@link #abort} must not
 * overlap. The other methods are thread-safe.
 */
final class ReplicaDigest {
    private final String nodeId;
    private final VerifyCommand mark;
    private final long index;
    private final long toOffset;
    private final FrozenState state;
    private final Deque<DigestPart> todo = new ArrayDeque<>();
    private final List<ReplicaDigestBody.Part> done = Collections.synchronizedList(new ArrayList<>());
    private final CompletableFuture<Void> end = new CompletableFuture<>();
    private volatile @Nullable String failure;

    /**
     * Prepares the digest without starting it.
     *
     * @param index the index of the entry that carries the verify record
     * @param toOffset the physical offset after that entry
     * @param state the state as of that entry, which this digest closes
     */
    ReplicaDigest(String nodeId, VerifyCommand mark, long index, long toOffset, CommitLog log, FrozenState state) {
        this.nodeId = nodeId;
        this.mark = mark;
        this.index = index;
        this.toOffset = toOffset;
        this.state = state;
        for (Family family : Family.values()) {
            if (family.isLocal()) {
                continue;
            }
            // A replica at a lower level has no such part.
            boolean exists = switch (family) {
                case ARCHIVE -> ArchiveState.isUsedIn(state);
                case LITE -> !OldRule.NO_LITE_TOPICS.holdsAt(FeatureLevel.storedIn(state));
                default -> !family.isCreatedLazily() || !OldRule.NO_ROWS.holdsAt(FeatureLevel.storedIn(state));
            };
            if (exists) {
                todo.add(new FamilyDigest(family, mark.fromOffset(), state));
            }
        }
        long segmentBytes = log.segmentBytes();
        for (long from = mark.fromOffset(); from < toOffset; from += segmentBytes - from % segmentBytes) {
            todo.add(new LogDigest(log, from, Math.min(toOffset, from + segmentBytes - from % segmentBytes)));
        }
    }

    /** Runs the next step of a digest that has not ended. */
    void step() {
        DigestPart part = todo.element();
        try {
            if (!part.step()) {
                todo.remove();
                done.add(new ReplicaDigestBody.Part(part.name(), part.size(), Long.toHexString(part.digest())));
            }
        } catch (RuntimeException | Error e) {
            FatalErrors.report(e);
            // An unreadable part is a result that the caller needs to see.
            failure = part.name() + " cannot be read: " + e;
        }
        if (failure != null || todo.isEmpty()) {
            finish();
        }
    }

    /** Aborts the digest because a newer one has replaced it. */
    void abort() {
        if (!hasEnded()) {
            failure = "aborted in favour of a later verification";
            finish();
        }
    }

    private void finish() {
        state.close();
        end.complete(null);
    }

    /** Returns a future that completes with the result when there are no steps left. */
    CompletableFuture<ReplicaDigestBody> end() {
        return end.thenApply(ended -> toBody());
    }

    boolean hasEnded() {
        return end.isDone();
    }

    ReplicaDigestBody toBody() {
        return new ReplicaDigestBody(nodeId, index, toOffset - mark.fromOffset(), hasEnded(), done, failure);
    }
}
