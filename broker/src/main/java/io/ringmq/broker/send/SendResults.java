package io.ringmq.broker.send;

import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.broker.state.ApplyResult.SentBefore;
import io.ringmq.broker.traffic.Traffic;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.RecallHandle;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes the result of a send from the results of its records, and counts the stored messages. Thread-safe. */
final class SendResults {
    private final String ringName;
    private final String idPrefix;
    private final RepeatedSends repeated;
    private final Traffic traffic;

    SendResults(String ringName, InetSocketAddress storeHost, RepeatedSends repeated, Traffic traffic) {
        this.ringName = ringName;
        this.idPrefix = MessageIds.prefix(storeHost);
        this.repeated = repeated;
        this.traffic = traffic;
    }

    /**
     * The function for the apply thread. It keeps none of the messages.
     *
     * @param firstRecord position in the proposal of the guard, or of the first message if there is none
     */
    Function<List<ApplyResult>, Sent> expecting(
            Send send, Destination destination, List<IncomingMessage> messages, int firstRecord) {
        String uniqueKey = messages.get(0).uniqueId();
        String due = messages.get(0).dueMs();
        String handle = due == null ? null : recallHandle(destination, uniqueKey, Long.parseLong(due));
        boolean numbered = send.sequence() != null;
        int count = messages.size();
        return results -> {
            ApplyResult first = results.get(firstRecord);
            if (numbered && first instanceof ApplyResult.Rejected rejected) {
                throw RepeatedSends.refusal(rejected);
            }
            return first instanceof SentBefore before
                    ? sentBefore(before, destination, uniqueKey)
                    : stored(results.subList(results.size() - count, results.size()), destination, uniqueKey, handle);
        };
    }

    private Sent sentBefore(SentBefore before, Destination destination, String uniqueKey) {
        return new Sent(
                repeated.messageIds(idPrefix, destination.topicName(), before),
                before.queueId(),
                before.queueOffset(),
                uniqueKey,
                before.dueMs() == 0 ? null : recallHandle(destination, uniqueKey, before.dueMs()));
    }

    private Sent stored(List<ApplyResult> results, Destination destination, String uniqueKey, @Nullable String handle) {
        List<String> ids = new ArrayList<>(results.size());
        long sizeBytes = 0;
        for (ApplyResult result : results) {
            AppendedMessage message = appended(result);
            sizeBytes += message.sizeBytes();
            ids.add(MessageIds.encode(idPrefix, message.physicalOffset()));
        }
        traffic.stored(destination.topicName(), results.size(), sizeBytes);
        return new Sent(ids, destination.queueId(), appended(results.get(0)).queueOffset(), uniqueKey, handle);
    }

    private String recallHandle(Destination destination, String uniqueKey, long dueMs) {
        return new RecallHandle(destination.topicName(), ringName, dueMs, uniqueKey).encode();
    }

    /** The topic may have been deleted between the check and the application; then nothing was stored. */
    private static AppendedMessage appended(ApplyResult result) {
        if (result instanceof AppendedMessage message) {
            return message;
        }
        if (result instanceof ApplyResult.Rejected rejected) {
            boolean ofKey = rejected.reason() == ApplyResult.Reason.ILLEGAL_KEY;
            throw new RefusedException(ofKey ? Reason.ILLEGAL_MESSAGE : Reason.UNKNOWN_TOPIC, rejected.detail());
        }
        throw new IllegalStateException("a message was applied with the result " + result);
    }
}
