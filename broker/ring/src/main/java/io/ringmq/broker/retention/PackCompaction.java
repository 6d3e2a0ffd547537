package io.ringmq.broker.retention;

import io.ringmq.broker.state.LocalPack;
import io.ringmq.broker.state.LocalPacks;
import io.ringmq.broker.state.PackFile;
import io.ringmq.broker.state.QueueSpan;
import io.ringmq.broker.state.SharedState;
import io.ringmq.store.queue.QueueEntry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A replica's walk through its packs, after the ring has deleted messages. It finds the packs that are worth rewriting, and the ranges whose pack
 * is missing. Not thread-safe.
 */
final class PackCompaction {
    private static final long MIN_PAUSE_MS = 500;
    private static final long MAX_PAUSE_MS = TimeUnit.HOURS.toMillis(1);
    private static final long IDLE = -1;

    private final PackJob.Context context;
    private final SharedState view;
    private final LocalPacks packs;

    /** The position up to which the current walk has come. */
    private long position = IDLE;

    /** The first position at which it has found messages. */
    private long firstKept;

    private long deletions = -1;
    private boolean wasThorough;
    private long beganMs;

    PackCompaction(PackJob.Context context) {
        this.context = context;
        view = context.view();
        packs = view.packs();
    }

    /** Returns the repair of the first range in which a read has failed, from a position on, or null. */
    @Nullable
    PackJob repair(long fromPosition) {
        Long suspect = packs.suspects().ceiling(fromPosition);
        if (suspect == null) {
            return null;
        }
        LocalPack pack = packs.from(suspect);
        if (pack != null && pack.from() <= suspect) {
            return PackJob.of(context, pack.from(), pack.to(), view.queues().keptIn(pack.from(), pack.to()));
        }
        LocalPack previous = packs.before(suspect);
        long logStart = context.log().startOffset();
        long from = previous == null ? Math.min(suspect, packs.firstPosition(logStart)) : previous.to();
        long to = pack == null ? Math.max(logStart, suspect + 1) : pack.from();
        PackJob job = PackJob.ofFirstPart(context, from, to);
        while (job.bytes() == 0 && job.to() <= suspect) {
            job = PackJob.ofFirstPart(context, job.to(), to);
        }
        return job;
    }

    /**
     * Returns whether a walk is in progress, and begins one if it is due.
     *
     * @param thorough whether the disk is so full that a pack is rewritten for an eighth of its size
     */
    boolean isDue(long nowMs, boolean thorough) {
        boolean hasChanged = view.retention().deletions() != deletions || (thorough && !wasThorough);
        if (position == IDLE && (deletions < 0 || nowMs - beganMs >= (hasChanged ? MIN_PAUSE_MS : MAX_PAUSE_MS))) {
            deletions = view.retention().deletions();
            wasThorough = thorough;
            beganMs = nowMs;
            position = packs.firstPosition(context.log().startOffset());
            firstKept = Long.MAX_VALUE;
        }
        return position != IDLE;
    }

    /** Makes the next walk due, because a repair may have covered only a part of a range. */
    void repaired() {
        deletions = -1;
    }

    /** Looks at the next pack and the range before it, and returns the job that it needs, if any. */
    @Nullable
    PackJob step() {
        long logStart = context.log().startOffset();
        LocalPack pack = packs.from(position);
        long gapEnd = pack == null ? logStart : pack.from();
        List<QueueSpan> unpacked = position < gapEnd ? view.queues().keptIn(position, gapEnd) : List.of();
        for (QueueEntry entry :
                unpacked.isEmpty() ? List.<QueueEntry>of() : view.queues().readKept(unpacked.get(0), 1)) {
            packs.suspect(entry.physicalOffset());
        }
        firstKept = unpacked.isEmpty() ? firstKept : Math.min(firstKept, position);
        if (pack == null) {
            packs.keepsNothingBefore(Math.min(firstKept, logStart), logStart);
            position = IDLE;
            return null;
        }
        position = pack.to();
        List<QueueSpan> spans = view.queues().keptIn(pack.from(), pack.to());
        firstKept = spans.isEmpty() ? firstKept : Math.min(firstKept, pack.from());
        return spans.isEmpty() || isSparse(pack, spans) ? PackJob.of(context, pack.from(), pack.to(), spans) : null;
    }

    private boolean isSparse(LocalPack pack, List<QueueSpan> spans) {
        try (PackFile file = packs.open(pack)) {
            long deadBytes = file.plainBytes() - view.queues().bytes(spans);
            return QueueSpan.messages(spans) < file.messages()
                    && deadBytes >= file.plainBytes() / (wasThorough ? 8 : 2);
        } catch (IOException e) {
            packs.suspect(pack.from());
            return false;
        }
    }
}
