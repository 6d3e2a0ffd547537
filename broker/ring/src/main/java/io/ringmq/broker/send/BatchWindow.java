package io.ringmq.broker.send;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.FairWindow;
import io.ringmq.remoting.transport.Origin;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Limits the messages of batches that are proposed and not yet applied, because the size of a batch says little about
 * the time that it takes. A single message waits only behind a send of its own connection. Thread-safe.
 */
final class BatchWindow {
    /** Shorter than the timeout of a forwarded send, so that its producer learns that nothing was stored. */
    static final long MAX_FORWARDED_WAIT_MS = 1_500;

    private static final int KEYS_PER_MESSAGE = 10;
    /** The charge for a refused batch, which may have been decoded to its end. */
    private static final int REFUSED_COST = 1_000;
    /** The queue has its own share of the workers, so that the reads of one client cannot delay the batches of all. */
    private static final Origin WORKER_SHARE = new Origin("batches", "batches");

    private final Proposals proposals;
    private final LongSupplier uptimeMs;
    private final FairWindow window;

    BatchWindow(int maxMessages, Proposals proposals, RingRuntime runtime) {
        this.proposals = proposals;
        uptimeMs = runtime.uptimeMs();
        window = new FairWindow(
                maxMessages, uptimeMs, step -> runtime.workers().resume(WORKER_SHARE, Cost.BOUNDED, step));
    }

    boolean mustWait(Call call, SendRequest send) {
        return send.batch() == null ? window.hasBacklog() && window.hasBacklog(originOf(call, send)) : !window.isOpen();
    }

    /** Runs {@code store}, which returns the cost of the send, when its turn has come, or refuses the outcome. */
    void await(Call call, SendRequest send, Outcome<?> outcome, LongSupplier store) {
        boolean isForwarded = !send.bornHost().equals(call.client().address());
        long deadlineMs = isForwarded ? uptimeMs.getAsLong() + MAX_FORWARDED_WAIT_MS : Long.MAX_VALUE;
        window.await(originOf(call, send), timedOut -> {
            Refusal notLeading = proposals.notLeading();
            boolean isLate = timedOut || call.isAbandoned() || uptimeMs.getAsLong() >= deadlineMs;
            if (notLeading != null || (isLate && send.batch() != null)) {
                outcome.refused(notLeading == null ? LeaderForwarder.BATCH_TIMED_OUT : notLeading);
                return 0;
            }
            long cost = 0;
            try {
                cost = store.getAsLong();
            } catch (RuntimeException e) {
                outcome.failed(e);
            }
            return cost > 0 || send.batch() == null ? cost : REFUSED_COST;
        });
    }

    /** Counts a batch until its proposal has an outcome, and returns its cost. */
    <T> long propose(List<IncomingMessage> batch, Outcome<T> outcome, Consumer<Outcome<T>> proposal) {
        long keys = batch.stream().mapToLong(IncomingMessage::keys).sum();
        long cost = batch.size() + keys / KEYS_PER_MESSAGE;
        Outcome<T> releasing = outcome.always(window.acquire(cost));
        try {
            proposal.accept(releasing);
        } catch (RuntimeException e) {
            releasing.failed(e);
        }
        return cost;
    }

    /** Uses the born host, which is the producer's address even if a follower has forwarded the send. */
    private static Origin originOf(Call call, SendRequest send) {
        InetSocketAddress host = send.bornHost();
        return Origin.of(call.caller().user(), host.getHostString() + ":" + host.getPort());
    }
}
