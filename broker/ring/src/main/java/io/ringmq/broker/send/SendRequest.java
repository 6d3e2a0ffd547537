package io.ringmq.broker.send;

import io.ringmq.broker.quota.Throttle;
import io.ringmq.remoting.message.BatchEntry;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A producer's request to store one message or a batch in one queue.
 *
 * @param modelTopic the topic whose settings are copied if this send creates the topic
 * @param modelQueues the maximum number of queues of a topic that this send creates
 * @param brokerName the name by which the producer knows the ring; null if the producer does not send it
 * @param queueId the queue, or negative to let the broker choose; a priority in the properties overrides it
 * @param sysFlag see {@link io.ringmq.remoting.message.SysFlags}
 * @param flag an application-defined number
 * @param properties the properties in their stored form; the properties of a batch apply to each of its messages
 * @param maxReconsumeTimes the number of attempts before the dead-letter topic; null for the group's setting
 * @param body the body, which is not copied before it enters the log; unused for a batch
 * @param sequence the sequence numbers of an idempotent producer; otherwise null
 */
public record SendRequest(
        String producerGroup,
        String topic,
        String modelTopic,
        int modelQueues,
        @Nullable String brokerName,
        int queueId,
        int sysFlag,
        int flag,
        long bornTimestampMs,
        InetSocketAddress bornHost,
        String properties,
        int reconsumeTimes,
        @Nullable Integer maxReconsumeTimes,
        ByteBuffer body,
        @Nullable Batch batch,
        @Nullable Sequence sequence) {

    /**
     * The messages of a batch.
     *
     * @param entries decodes the messages, and is called only after the size check; may throw a {@link
     *     io.ringmq.remoting.message.MalformedMessageException}
     */
    public record Batch(int sizeBytes, Supplier<List<BatchEntry>> entries) {}

    /**
     * The sequence numbers of an idempotent producer.
     *
     * @param first the sequence number of the first message
     * @param settledBelow the producer will not retry any message with a lower number
     */
    public record Sequence(String producerId, long first, long settledBelow) {}

    /** Returns what this send counts against quotas, given its number of messages. */
    public Throttle.Inflow inflow(int messages) {
        return new Throttle.Inflow(topic, messages, sizeBytes() + (long) messages * properties.length());
    }

    int sizeBytes() {
        return batch == null ? body.remaining() : batch.sizeBytes;
    }
}
