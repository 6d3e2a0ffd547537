package io.ringmq.client.consumer;

import io.ringmq.client.internal.Failures;
import io.ringmq.remoting.body.MessageQueue;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's queue locks at one ring, and the readers that run under them. Only the consumer's thread uses it.
 *
 * <p>A queue is handed over in this order: the listener returns, the offset is committed, and the lock is released. The
 * lock is renewed until then. Only one request is in flight at a time, so that an unlock and a later lock cannot be
 * reordered.
 */
final class RingLocks {
    private static final Logger LOG = LoggerFactory.getLogger(RingLocks.class);

    static final long RENEW_MS = 10_000;

    /**
     * The number of lock requests that are sent at every tick, as suits a normal handover. After that the holder has
     * probably died, and requests are sent less often.
     */
    private static final int FAST_RETRIES = 10;

    private static final long SLOW_RETRY_MS = 5_000;

    /** The number of failed unlock requests after which a lock is left to expire. */
    private static final int MAX_UNLOCKS = 10;

    private final String ring;
    private final ConsumerContext context;
    private final LongSupplier uptimeMs;
    private final Map<MessageQueue, QueueClaim> claims = new HashMap<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private long nextLockMs;
    private int unfulfilledRequests;
    private boolean requestInFlight;
    private boolean tickRequested;
    private boolean stopped;

    private enum Stage {
        /** The lock is requested until the ring grants it. */
        WAITING,
        READING,
        /** The lock is lost, and the listener may still be running. Afterwards the lock is requested again. */
        DISCARDING,
        /** The listener may still be running, or the offset is being committed. */
        HANDING_OVER,
        UNLOCKING
    }

    /** A queue that is assigned to this member, or was assigned and is not yet released. */
    private static final class QueueClaim {
        final MessageQueue queue;
        final Subscription subscription;
        Stage stage = Stage.WAITING;
        boolean assigned = true;
        int unlocks;

        @Nullable
        QueueReader reader;

        QueueClaim(MessageQueue queue, Subscription subscription) {
            this.queue = queue;
            this.subscription = subscription;
        }
    }

    RingLocks(String ring, ConsumerContext context, LongSupplier uptimeMs) {
        this.ring = ring;
        this.context = context;
        this.uptimeMs = uptimeMs;
        this.nextLockMs = uptimeMs.getAsLong();
    }

    /** Like {@link Assignment#assign}, for the queues of this ring. */
    boolean assign(Subscription subscription, Set<MessageQueue> queues) {
        boolean changed = false;
        for (QueueClaim claim : claims(claim -> claim.queue.topic().equals(subscription.topic()))) {
            changed |= claim.assigned != queues.contains(claim.queue);
            claim.assigned = queues.contains(claim.queue);
            if (!claim.assigned) {
                release(claim);
            }
        }
        for (MessageQueue queue : queues) {
            if (!claims.containsKey(queue)) {
                requestLock(new QueueClaim(queue, subscription));
                changed = true;
            }
        }
        return changed;
    }

    /** Returns the number of assigned queues. */
    int assigned() {
        return claims(claim -> claim.assigned).size();
    }

    CompletableFuture<Void> commit() {
        return CompletableFuture.allOf(claims.values().stream()
                .map(claim -> claim.reader == null ? CompletableFuture.completedFuture(null) : claim.reader.commit())
                .toArray(CompletableFuture[]::new));
    }

    /** Releases all queues. The future completes when all are handed over. */
    CompletableFuture<Void> stop() {
        stopped = true;
        for (QueueClaim claim : claims(claim -> true)) {
            claim.assigned = false;
            release(claim);
        }
        tick();
        return ended;
    }

    /** Sends the requests that are due, either now or after the one in flight. */
    void tick() {
        tickRequested = requestInFlight;
        if (requestInFlight) {
            return;
        }
        requestInFlight = true;
        unlock().thenComposeAsync(nothing -> lock(), context.thread())
                .whenCompleteAsync(
                        (nothing, failure) -> {
                            requestInFlight = false;
                            if (failure != null) {
                                LOG.warn("updating the locks of ring {} failed, and will be retried", ring, failure);
                            }
                            if (stopped && claims.isEmpty()) {
                                ended.complete(null);
                            } else if (tickRequested) {
                                tick();
                            }
                        },
                        context.thread());
    }

    private void requestLock(QueueClaim claim) {
        claims.put(claim.queue, claim);
        nextLockMs = uptimeMs.getAsLong();
        unfulfilledRequests = 0;
    }

    private void release(QueueClaim claim) {
        QueueReader reader = claim.reader;
        if (claim.stage == Stage.WAITING) {
            // A lock request that got no response may still have acquired the lock.
            claim.stage = Stage.UNLOCKING;
        } else if (claim.stage == Stage.READING && reader != null) {
            claim.stage = Stage.HANDING_OVER;
            // The second commit does nothing unless the first has failed, as it may during an election.
            reader.stop()
                    .thenComposeAsync(nothing -> reader.commit(), context.thread())
                    .thenComposeAsync(nothing -> reader.commit(), context.thread())
                    .thenComposeAsync(nothing -> reader.endCommits(), context.thread())
                    .thenRunAsync(() -> onReaderStopped(claim, Stage.UNLOCKING), context.thread());
        }
    }

    private void onReaderStopped(QueueClaim claim, Stage next) {
        claim.reader = null;
        claim.stage = next;
        if (next == Stage.WAITING) {
            requestLock(claim);
        }
        tick();
    }

    private CompletableFuture<Void> unlock() {
        List<QueueClaim> leaving = claims(claim -> claim.stage == Stage.UNLOCKING);
        if (leaving.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return context.requests()
                .unlock(queues(leaving))
                .handleAsync(
                        (response, failure) -> {
                            if (failure != null) {
                                LOG.info("locks of ring {} could not be released: {}", ring, failure.toString());
                            }
                            leaving.forEach(claim -> unlocked(claim, failure == null));
                            return null;
                        },
                        context.thread());
    }

    private void unlocked(QueueClaim claim, boolean isConfirmed) {
        claim.unlocks++;
        if (claim.assigned) {
            requestLock(new QueueClaim(claim.queue, claim.subscription));
        } else if (isConfirmed || stopped || claim.unlocks >= MAX_UNLOCKS) {
            claims.remove(claim.queue);
        }
    }

    private CompletableFuture<Void> lock() {
        long requestedAtMs = uptimeMs.getAsLong();
        List<QueueClaim> requested =
                requestedAtMs < nextLockMs ? List.of() : claims(claim -> claim.stage != Stage.UNLOCKING);
        if (requested.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return context.requests()
                .lock(queues(requested))
                .handleAsync(
                        (epochs, failure) -> {
                            if (epochs != null) {
                                requested.forEach(
                                        claim -> onLockResponse(claim, epochs.get(claim.queue), requestedAtMs));
                            }
                            scheduleNextLock(requestedAtMs, failure);
                            return null;
                        },
                        context.thread());
    }

    private void scheduleNextLock(long requestedAtMs, @Nullable Throwable failure) {
        List<QueueClaim> waiting = claims(claim -> claim.stage == Stage.WAITING);
        if (failure == null && waiting.isEmpty()) {
            unfulfilledRequests = 0;
            nextLockMs = requestedAtMs + RENEW_MS;
            return;
        }
        unfulfilledRequests++;
        nextLockMs = unfulfilledRequests < FAST_RETRIES ? requestedAtMs : requestedAtMs + SLOW_RETRY_MS;
        if (unfulfilledRequests == FAST_RETRIES) {
            LOG.warn(
                    "group {} waits for locks of ring {}, and keeps retrying: {}",
                    context.options().group(),
                    ring,
                    failure != null
                            ? String.valueOf(Failures.cause(failure))
                            : waiting.size() + " queues are not granted; a member that has died keeps its queues"
                                    + " for a minute");
        }
    }

    /**
     * Processes the ring's response for one queue.
     *
     * @param epoch the lock's epoch; null if the ring did not grant the lock
     */
    private void onLockResponse(QueueClaim claim, @Nullable Long epoch, long requestedAtMs) {
        QueueReader reader = claim.reader;
        if (reader == null) {
            if (epoch != null && claim.stage == Stage.WAITING) {
                claim.stage = Stage.READING;
                claim.reader = new QueueReader(
                        claim.queue, claim.subscription, context, new Lease(epoch, uptimeMs, requestedAtMs));
                claim.reader.start();
            }
        } else if (epoch == null || !reader.lease().renew(epoch, requestedAtMs)) {
            onLockLost(claim, reader);
        }
    }

    /**
     * Handles a lost lock. Pulled messages are dropped and no offset is committed, because another member may be
     * further ahead.
     */
    private void onLockLost(QueueClaim claim, QueueReader reader) {
        reader.lease().revoke();
        if (claim.stage == Stage.READING) {
            LOG.warn(
                    "this member of group {} has lost its lock on {}",
                    context.options().group(),
                    claim.queue);
            claim.stage = Stage.DISCARDING;
            reader.stop()
                    .thenRunAsync(
                            () -> onReaderStopped(claim, claim.assigned ? Stage.WAITING : Stage.UNLOCKING),
                            context.thread());
        }
    }

    private List<QueueClaim> claims(Predicate<QueueClaim> filter) {
        return claims.values().stream().filter(filter).toList();
    }

    private static List<MessageQueue> queues(List<QueueClaim> claims) {
        return claims.stream().map(claim -> claim.queue).toList();
    }
}
