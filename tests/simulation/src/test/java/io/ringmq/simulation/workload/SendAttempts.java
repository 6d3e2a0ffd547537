package io.ringmq.simulation.workload;

import io.ringmq.client.internal.Failures;
import io.ringmq.client.producer.SendException;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.simulation.cluster.RequestObserver;
import io.ringmq.simulation.model.MessageModel.Outcome;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The attempts of one SDK producer, as the network sees them. A rejection means that the message is not stored "if no
 * earlier attempt lost its response", which the producer's exception does not say.
 */
final class SendAttempts implements RequestObserver {
    static final Set<Integer> SENDS =
            Set.of(RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE);

    /** The numbers of the attempts that have not been rejected. */
    private final NavigableSet<Long> maybeStored = new TreeSet<>();

    private long count;

    @Override
    public void sent(String address, Command request, CompletableFuture<Command> result) {
        if (SENDS.contains(request.code())) {
            long number = count++;
            maybeStored.add(number);
            result.thenAccept(response -> {
                if (RawSends.outcome(response) == Outcome.REJECTED) {
                    maybeStored.remove(number);
                }
            });
        }
    }

    /** Returns the test of whether the failure of a send that begins now promises that nothing was stored. */
    Predicate<Throwable> begin() {
        long first = count;
        return failure -> Failures.cause(failure) instanceof SendException refusal
                && RawSends.REJECTIONS.contains(refusal.responseCode())
                && maybeStored.ceiling(first) == null;
    }
}
