package io.ringmq.broker.send;

import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.state.ApplyResult;
import io.ringmq.broker.state.ApplyResult.AppendedMessage;
import io.ringmq.broker.state.ApplyResult.SentBefore;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.traffic.Traffic;
import io.ringmq.remoting.message.BatchPosition;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.message.RecallHandle;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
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
        List<Integer> byKey = queuesByKey(destination, messages);
        return results -> {
            ApplyResult first = results.get(firstRecord);
            if (numbered && first instanceof ApplyResult.Rejected rejected) {
                throw RepeatedSends.refusal(rejected);
            }
            return first instanceof SentBefore before
                    ? sentBefore(before, destination, uniqueKey, byKey)
                    : stored(
                            results.subList(results.size() - count, results.size()),
                            destination,
                            uniqueKey,
                            handle,
                            byKey);
        };
    }

    /** The queue of each message if {@link KeyRouting} had a choice, else none. */
    private static List<Integer> queuesByKey(Destination destination, List<IncomingMessage> messages) {
        TopicConfig topic = destination.topic().config();
        return topic.compacted() && !topic.isTable()
                ? messages.stream().map(sent -> sent.message().queueId()).toList()
                : List.of();
    }

    private static boolean differ(List<Integer> queueIds) {
        return !queueIds.isEmpty() && Collections.frequency(queueIds, queueIds.get(0)) < queueIds.size();
    }

    /** The ring remembers only where a send begins, which says nothing of messages that may lie in another queue. */
    private Sent sentBefore(SentBefore before, Destination destination, String uniqueKey, List<Integer> byKey) {
        boolean knowsFirst = before.physicalOffset() >= 0;
        if (byKey.isEmpty() || (knowsFirst && !differ(byKey))) {
            return sentBefore(before, destination, uniqueKey);
        }
        long firstOffset = knowsFirst ? before.queueOffset() : BatchPosition.UNKNOWN;
        List<BatchPosition> positions = IntStream.range(0, byKey.size())
                .mapToObj(i -> new BatchPosition(byKey.get(i), i == 0 ? firstOffset : BatchPosition.UNKNOWN))
                .toList();
        List<String> ids = knowsFirst ? List.of(MessageIds.encode(idPrefix, before.physicalOffset())) : List.of();
        return new Sent(ids, byKey.get(0), firstOffset, uniqueKey, null, positions);
    }

    private Sent sentBefore(SentBefore before, Destination destination, String uniqueKey) {
        return new Sent(
                repeated.messageIds(idPrefix, destination.topicName(), before),
                before.queueId(),
                before.queueOffset(),
                uniqueKey,
                before.dueMs() == 0 ? null : recallHandle(destination, uniqueKey, before.dueMs()));
    }

    private Sent stored(
            List<ApplyResult> results,
            Destination destination,
            String uniqueKey,
            @Nullable String handle,
            List<Integer> byKey) {
        List<String> ids = new ArrayList<>(results.size());
        long sizeBytes = 0;
        for (ApplyResult result : results) {
            AppendedMessage message = appended(result);
            sizeBytes += message.sizeBytes();
            ids.add(MessageIds.encode(idPrefix, message.physicalOffset()));
        }
        traffic.stored(destination.topicName(), results.size(), sizeBytes);
        List<BatchPosition> positions = differ(byKey)
                ? IntStream.range(0, results.size())
                        .mapToObj(i -> new BatchPosition(
                                byKey.get(i), appended(results.get(i)).queueOffset()))
                        .toList()
                : List.of();
        return new Sent(
                ids, destination.queueId(), appended(results.get(0)).queueOffset(), uniqueKey, handle, positions);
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
