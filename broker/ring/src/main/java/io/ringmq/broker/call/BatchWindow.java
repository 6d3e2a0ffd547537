package io.ringmq.broker.call;

import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.FairWindow;
import io.ringmq.remoting.transport.Origin;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the messages of batches and steps that are proposed and not yet applied, because their size says little about
 * the time that they take. A single message is queued only if its connection has a queued send. Thread-safe.
 */
public final class BatchWindow {
    /** The refusal of a batch that has waited too long. Followers recognize its text, so the text must not change. */
    public static final Refusal TIMED_OUT = new Refusal(
            Refusal.Reason.BUSY,
            "[TIMEOUT_CLEAN_QUEUE]broker busy, start flow control for a while: this batch waited too long behind"
                    + " others and was not stored; send again");

    /** Shorter than the timeout of a forwarded send, so that its producer learns that nothing was stored. */
    public static final long MAX_FORWARDED_WAIT_MS = 1_500;

    private static final int KEYS_PER_MESSAGE = 10;
    private static final int MESSAGES_PER_ROW = 8;
    private static final int ROW_KEY_BYTES_PER_MESSAGE = 32;
    /** The charge for a refused batch, which may have been decoded to its end. */
    private static final int REFUSED_COST = 1_000;
    /** The queue has its own share of the workers, so that the reads of one client cannot delay the batches of all. */
    private static final Origin WORKER_SHARE = new Origin("batches", "batches");

    private final Supplier<@Nullable Refusal> notLeading;
    private final FairWindow window;

    public BatchWindow(
            int maxMessages,
            Supplier<@Nullable Refusal> notLeading,
            LongSupplier uptimeMs,
            ClientWorkers workers,
            Timer timer) {
        this.notLeading = notLeading;
        window = newWindow(maxMessages, uptimeMs, workers, timer);
    }

    static FairWindow newWindow(int maxCost, LongSupplier uptimeMs, ClientWorkers workers, Timer timer) {
        return new FairWindow(
                maxCost,
                uptimeMs,
                step -> workers.resume(WORKER_SHARE, Cost.BOUNDED, step),
                timer.delayedBy(FairWindow.CHECK_INTERVAL_MS));
    }

    /** Returns the cost of messages that have the given number of keys in total. */
    public static long costOfMessages(int messages, long keys) {
        return messages + keys / KEYS_PER_MESSAGE;
    }

    /** Returns the cost of a write to a compacted topic, for which each replica looks up, stores and indexes the key. */
    public static long costOfRow(String key) {
        long spaces = key.chars().filter(c -> c == ' ').count();
        return costOfMessages(
                MESSAGES_PER_ROW + key.getBytes(StandardCharsets.UTF_8).length / ROW_KEY_BYTES_PER_MESSAGE, spaces + 1);
    }

    /**
     * Runs {@code store}, which returns the cost of the send, when its turn has come, or refuses the outcome.
     *
     * @param producer the producer's address, even if a follower has forwarded the send
     */
    public void submitSend(
            Call call, InetSocketAddress producer, boolean isBatch, Outcome<?> outcome, LongSupplier store) {
        if (isBatch ? !window.isOpen() : window.hasBacklog() && window.hasBacklog(originOf(call, producer))) {
            long maxWaitMs = producer.equals(call.client().address()) ? FairWindow.MAX_WAIT_MS : MAX_FORWARDED_WAIT_MS;
            await(call, originOf(call, producer), maxWaitMs, isBatch, outcome, store);
        } else {
            long unused = store.getAsLong();
        }
    }

    /** Like {@link #submitSend}, for a step. It waits like a forwarded batch, because the SDK gives an attempt 3 s. */
    public void submitStep(Call call, Outcome<?> outcome, LongSupplier store) {
        if (window.isOpen()) {
            long unused = store.getAsLong();
        } else {
            await(call, ClientWorkers.originOf(call), MAX_FORWARDED_WAIT_MS, /* isBatch= */ true, outcome, store);
        }
    }

    private void await(
            Call call, Origin origin, long maxWaitMs, boolean isBatch, Outcome<?> outcome, LongSupplier store) {
        window.await(origin, maxWaitMs, timedOut -> {
            Refusal notLeader = notLeading.get();
            boolean isLate = timedOut || call.isAbandoned();
            if (notLeader != null || (isLate && isBatch)) {
                outcome.refused(notLeader == null ? TIMED_OUT : notLeader);
                return 0;
            }
            long cost = 0;
            try {
                cost = store.getAsLong();
            } catch (RuntimeException e) {
                outcome.failed(e);
            }
            return cost > 0 || !isBatch ? cost : REFUSED_COST;
        });
    }

    /** Counts a batch until its proposal has an outcome, and returns its cost. */
    public <T> long propose(long cost, Outcome<T> outcome, Consumer<Outcome<T>> proposal) {
        Outcome<T> releasing = outcome.always(window.acquire(cost));
        try {
            proposal.accept(releasing);
        } catch (RuntimeException e) {
            releasing.failed(e);
        }
        return cost;
    }

    private static Origin originOf(Call call, InetSocketAddress producer) {
        return Origin.of(call.caller().user(), producer.getHostString() + ":" + producer.getPort());
    }
}
