package io.ringmq.broker.pop;

import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.quota.BacklogThrottle;
import io.ringmq.broker.time.Moderation;
import io.ringmq.store.queue.QueueEntry;
import java.util.List;
import java.util.function.Function;

/**
 * Holds a pop that would take only a few messages while the node is saturated. Each pop costs a record in the log and a
 * response, however many messages it takes. It also holds pops of old messages. A held pop has taken nothing, so other
 * pops may take the messages meanwhile. Thread-safe.
 */
final class PopLinger {
    private final Moderation moderation;
    private final BacklogThrottle backlogs;
    private final PopPolling polling;

    PopLinger(Moderation moderation, BacklogThrottle backlogs, PopPolling polling) {
        this.backlogs = backlogs;
        this.moderation = moderation;
        this.polling = polling;
    }

    /**
     * Holds a pop until the {@linkplain Moderation delay} has passed, unless its response is worth sending. An ordered
     * pop is never held, because it may be the only one that consumes its queue.
     *
     * @param chosen what the pop would take now
     * @return false if the pop must take its messages now
     */
    boolean hold(PendingPop pop, List<PopSelection> chosen, int maxBytes, WaitingRequests.Held held) {
        PopRequest request = pop.request();
        long remainingMs = moderation.remainingMs(pop.startMs(), pop.deadlineMs() - pop.startMs());
        if (remainingMs <= 0 || request.inOrder() || chosen.stream().anyMatch(each -> each.remaining() > 0)) {
            return false;
        }
        int messages = chosen.stream().mapToInt(each -> each.entries().size()).sum();
        int bytes = chosen.stream().mapToInt(PopSelection::bytes).sum();
        return Moderation.missing(messages, bytes, request.maxMessages(), maxBytes) > 0
                && polling.hold(request.group(), request.topic(), PopPolling.NO_QUEUE, remainingMs, pop.call(), held);
    }

    /**
     * Holds a pop of old messages as the {@link BacklogThrottle} requires, but only once.
     *
     * @return false if the pop may take its messages now
     */
    boolean holdIfOld(PendingPop pop, List<PopSelection> chosen, Function<PendingPop, WaitingRequests.Held> resuming) {
        if (pop.hasYielded() || pop.hasTurn() || chosen.stream().noneMatch(each -> backlogs.isOld(each.entries()))) {
            return false;
        }
        PopRequest request = pop.request();
        List<QueueEntry> entries =
                chosen.stream().flatMap(each -> each.entries().stream()).toList();
        long delayMs = backlogs.delayMs(pop.call(), request.group(), request.topic(), entries);
        return delayMs > 0
                && polling.hold(
                        request.group(),
                        request.topic(),
                        PopPolling.NO_QUEUE,
                        delayMs,
                        pop.call(),
                        resuming.apply(pop.yielded()));
    }
}
