package io.ringmq.broker.inspect;

import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.InMemoryRings;
import io.ringmq.remoting.body.ClientBodies.LockBatchBody;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumerData;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.body.HeartbeatBodies.MessageModel;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.cluster.Rings;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.header.StorageHeaders;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Map;

/** A ring with the topic t, and the requests of its consumers. */
final class ExplainedRing implements AutoCloseable {
    final TestRing ring;
    final Rings rings;
    private int sent;

    ExplainedRing(int queues) {
        this(new TestRing(), queues);
    }

    ExplainedRing(TestRing ring, int queues) {
        this.ring = ring;
        rings = InMemoryRings.of(ring::handle);
        ring.createTopic("t", queues);
    }

    /** Sends a message whose id is {@code m} and its number. */
    void send(int queue, String tag) {
        String properties =
                MessageProperties.encode(Map.of(PropertyNames.UNIQ_KEY, "m" + sent++, PropertyNames.TAGS, tag));
        ring.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader("t", queue, properties))
                        .withBody(new byte[10]))
                .response(ResponseCode.SUCCESS);
    }

    void commit(String group, String topic, int queue, long offset) {
        ring.propose(Records.commitOffsets(List.of(new OffsetCommit(group, topic, queue, offset))));
    }

    void heartbeat(FakeConnection from, String clientId, String group, String tag) {
        heartbeat(from, clientId, group, "t", tag, MessageModel.CLUSTERING);
    }

    void heartbeat(FakeConnection from, String clientId, String group, String topic, String tag, MessageModel model) {
        List<Integer> hashes = tag.equals("*") ? List.of() : List.of(tag.hashCode());
        ConsumerData consumer = new ConsumerData(
                group,
                ConsumeType.CONSUME_PASSIVELY,
                model,
                ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET,
                List.of(new SubscriptionBody(topic, tag, "TAG", List.of(), hashes, 1, false)),
                false);
        HeartbeatBody body = new HeartbeatBody(clientId, List.of(), List.of(consumer), 0, false);
        ring.handle(Command.request(RequestCode.HEART_BEAT, Map.of()).withBody(body.encode()), from)
                .response(ResponseCode.SUCCESS);
    }

    void pull(FakeConnection from, String group, int queue, long offset, String tag) {
        PullMessageHeader header = new PullMessageHeader(
                group, "t", queue, offset, 32, PullMessageHeader.SUBSCRIPTION, 0, 0, tag, 0, "TAG", null);
        ring.handle(Command.request(RequestCode.PULL_MESSAGE, header), from).response();
    }

    Command pop(FakeConnection from, String group, int messages, long invisibleMs) {
        PopMessageHeader header = new PopMessageHeader(
                group, "t", -1, messages, invisibleMs, 0, 0, PopMessageHeader.INIT_MIN, "TAG", "*", false, null);
        return ring.handle(Command.request(RequestCode.POP_MESSAGE, header), from)
                .response(ResponseCode.SUCCESS);
    }

    /** Reports a failure of the newest message of a topic's first queue. A negative level makes it a dead letter. */
    void sendBack(String group, String topic, int delayLevel) {
        List<WireMessage> messages = ring.messages(topic);
        long position = messages.getLast().physicalOffset();
        ring.handle(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMessageBackHeader(position, group, delayLevel, null, "t", false, 16))
                .response(ResponseCode.SUCCESS);
    }

    void lock(String group, String clientId, int queue) {
        LockBatchBody body =
                new LockBatchBody(group, clientId, false, List.of(new MessageQueue("t", InMemoryRings.RING, queue)));
        ring.handle(Command.request(RequestCode.LOCK_BATCH_MQ, Map.of()).withBody(body.encode()))
                .response(ResponseCode.SUCCESS);
    }

    void purge(String topic) {
        ring.handle(
                        RequestCode.PURGE_TOPIC,
                        new StorageHeaders.PurgeTopicHeader(
                                topic, ring.group().log().endOffset()))
                .response(ResponseCode.SUCCESS);
    }

    void dismissLosses() {
        ring.handle(RequestCode.DISMISS_LOSSES, new StorageHeaders.DismissLossesHeader(null, null, Long.MAX_VALUE))
                .response(ResponseCode.SUCCESS);
    }

    @Override
    public void close() {
        ring.close();
    }
}
