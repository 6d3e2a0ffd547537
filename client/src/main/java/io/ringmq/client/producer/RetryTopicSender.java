package io.ringmq.client.producer;

import io.ringmq.client.call.LeaderCalls;
import io.ringmq.client.compression.CompressedBody;
import io.ringmq.client.internal.Internal;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.Priorities;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends copies of messages that a group failed to consume to its retry topic, as stock clients do. Thread-safe. */
@Internal
public final class RetryTopicSender {
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_BODY_BYTES = 64 << 20;

    /** The delay level of the first redelivery, which is 10 s. Each later redelivery uses the next level. */
    private static final int FIRST_DELAY_LEVEL = 3;

    private final String group;
    private final MessageSender sender;
    private final RoundRobin rotation = new RoundRobin(0);

    /** Creates a sender for one group. */
    public RetryTopicSender(String group, LeaderCalls calls, Clock clock) {
        this.group = group;
        this.sender = new MessageSender(group, calls, clock);
    }

    /**
     * Sends a decompressed copy. Fails like {@link Producer#sendAsync(Message)}.
     *
     * @throws io.ringmq.remoting.message.MalformedMessageException if the body cannot be decompressed
     */
    public CompletableFuture<SendReceipt> send(WireMessage message) {
        int deliveries = message.reconsumeTimes();
        Map<String, String> properties = properties(message);
        properties.put(PropertyNames.DELAY, Integer.toString(FIRST_DELAY_LEVEL + deliveries));

        OutgoingMessage copy = new OutgoingMessage(
                TopicNames.retry(group),
                properties.getOrDefault(PropertyNames.UNIQ_KEY, ""),
                CompressedBody.plain(message.sysFlag(), message.body(), MAX_BODY_BYTES),
                MessageProperties.encode(properties),
                message.flag(),
                0,
                0,
                Priorities.NONE);
        return sender.send(copy, deliveries + 1, TIMEOUT_MS, rotation::next);
    }

    /**
     * Returns the request that stores a copy as a dead letter. It is a send to the retry topic with no retries left. The
     * body stays compressed, so that it fits as the original did.
     */
    public Command deadLetter(WireMessage message) {
        SendMessageHeader header = new SendMessageHeader(
                group,
                TopicNames.retry(group),
                TopicNames.AUTO_CREATE_TEMPLATE,
                1,
                0,
                message.sysFlag() & (SysFlags.COMPRESSED | SysFlags.COMPRESSION_TYPE_MASK),
                message.bornTimestampMs(),
                message.flag(),
                MessageProperties.encode(properties(message)),
                Math.max(1, message.reconsumeTimes() + 1),
                false,
                0,
                false);
        return Command.request(RequestCode.SEND_MESSAGE_V2, header)
                .withBody(message.body().duplicate());
    }

    private static Map<String, String> properties(WireMessage message) {
        Map<String, String> properties = new LinkedHashMap<>(MessageProperties.parse(message.properties()));
        properties.putIfAbsent(PropertyNames.RETRY_TOPIC, message.topic());
        properties.putIfAbsent(PropertyNames.ORIGIN_MESSAGE_ID, properties.getOrDefault(PropertyNames.UNIQ_KEY, ""));
        properties.remove(PropertyNames.TRAN_MSG);
        return properties;
    }
}
