package io.ringmq.broker.offset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.metrics.ScrapedLag;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.PopHeaders.AckMessageHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageHeader;
import io.ringmq.remoting.header.PopHeaders.PopMessageResponseHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.message.ReceiptHandle;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.inspect.ListRow.GroupRow;
import io.ringmq.server.inspect.Queries.GroupQuery;
import io.ringmq.server.inspect.Queries.ResetQuery;
import io.ringmq.server.inspect.QueryResults.Detail;
import io.ringmq.server.inspect.QueryResults.OffsetReset;
import io.ringmq.server.inspect.QueryResults.OffsetResets;
import io.ringmq.server.inspect.QueryResults.QueueLag;
import io.ringmq.server.inspect.RecordJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Acts as the consumers of one group, and as an operator who inspects the group. */
public record GroupClient(TestRing ring, String group) {
    public static final long INVISIBLE_MS = 60_000;

    /** A popped message. */
    public record Received(String text, String topic, ReceiptHandle handle) {}

    public Reply pop(String topic, boolean inOrder, long waitMs) {
        int start = PopMessageHeader.INIT_MIN;
        return ring.handle(
                RequestCode.POP_MESSAGE,
                new PopMessageHeader(group, topic, -1, 32, INVISIBLE_MS, waitMs, 0, start, "TAG", "*", inOrder, null));
    }

    /** Pops the available messages. The handles are valid for messages of the topic itself, not for retries. */
    public List<Received> receive(String topic, boolean inOrder) {
        Command response = pop(topic, inOrder, 0).response();
        if (response.code() == ResponseCode.PULL_NOT_FOUND) {
            return List.of();
        }
        long popTimeMs = PopMessageResponseHeader.parse(response).popTimeMs();
        int reviveQueue = PopMessageResponseHeader.parse(response).reviveQueueId();
        Map<Integer, Long> starts = new HashMap<>();
        List<Received> received = new ArrayList<>();
        for (WireMessage message : TestRing.messages(response)) {
            int queueId = message.queueId();
            long start = starts.computeIfAbsent(queueId, any -> message.queueOffset());
            received.add(new Received(
                    TestRing.text(message),
                    topic,
                    new ReceiptHandle(
                            start,
                            popTimeMs,
                            INVISIBLE_MS,
                            reviveQueue,
                            "0",
                            "ring-0",
                            queueId,
                            message.queueOffset())));
        }
        return Collections.unmodifiableList(received);
    }

    /** Pops, and returns the sorted message texts. */
    public List<String> texts(String topic) {
        return receive(topic, false).stream().map(Received::text).sorted().toList();
    }

    /** Pops the available messages and acknowledges all except those with the given texts. */
    public void consumeAllBut(String topic, boolean inOrder, String... held) {
        for (Received message : receive(topic, inOrder)) {
            ReceiptHandle handle = message.handle;
            if (!List.of(held).contains(message.text)) {
                ring.handle(
                                RequestCode.ACK_MESSAGE,
                                new AckMessageHeader(group, topic, handle.queueId(), handle.encode(), handle.offset()))
                        .response(ResponseCode.SUCCESS);
            }
        }
    }

    public void send(String topic, int queueId, String... texts) {
        for (String text : texts) {
            ring.timer.advance(10);
            ring.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader(topic, queueId, ""))
                            .withBody(text.getBytes(StandardCharsets.UTF_8)))
                    .response(ResponseCode.SUCCESS);
        }
    }

    public void commit(String topic, int queueId, long offset) {
        ring.propose(Records.commitOffsets(List.of(new OffsetCommit(group, topic, queueId, offset))));
    }

    /** Sends a message back as a pull consumer does after a failure. The retry waits at a delay level. */
    public void sendBack(String topic, int queueId, long offset, int delayLevel) {
        long position = ring.view().read(topic, queueId, offset, 1).get(0).physicalOffset();
        ring.handle(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        new ConsumerSendMessageBackHeader(position, group, delayLevel, null, topic, false, 16))
                .response(ResponseCode.SUCCESS);
    }

    /** Returns the texts that a newly started consumer pulls from its retry topic. */
    public List<String> pullRetries() {
        String topic = TopicNames.retry(group);
        long from = ring.view().nextOffset(group, topic, 0);
        Command response = ring.pull(new PullMessageHeader(
                        group, topic, 0, from, 32, PullMessageHeader.SUBSCRIPTION, 0, 0, "*", 0, "TAG", null))
                .response();
        return TestRing.messages(response).stream().map(TestRing::text).toList();
    }

    /** Resets all queues to a time, or with -1 to the end. */
    public void reset(String topic, long timeMs) {
        reset(new ResetOffsetHeader(group, topic, -1, null, timeMs, true));
    }

    public void reset(ResetOffsetHeader header) {
        ring.handle(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header).response(ResponseCode.SUCCESS);
    }

    /** Returns how many messages a reset would redeliver and how many it would skip. */
    public List<Long> preview(String topic, long timeMs) {
        return preview(RecordJson.request(RequestCode.PREVIEW_RESET, new ResetQuery(group, topic, timeMs)));
    }

    public List<Long> preview(Command request) {
        List<OffsetReset> moves = RecordJson.decode(
                        ring.handle(request).response(ResponseCode.SUCCESS).body(), OffsetResets.class)
                .queues();
        return List.of(
                moves.stream().mapToLong(OffsetReset::again).sum(),
                moves.stream().mapToLong(OffsetReset::skipped).sum());
    }

    /** Returns the counts for one response that may read the given number of bytes. */
    public MessageCounts counts(long maxReadBytes) {
        SharedState view = ring.parts().shared();
        StoredMessages stored = new StoredMessages(ring.group().log(), view);
        return new MessageCounts(
                view,
                new DelayedRetryIndex(view, stored, ring.heapBytes),
                new Readership(view, group -> List.of()),
                maxReadBytes);
    }

    public GroupRow row() {
        Command response = ring.handle(RecordJson.request(RequestCode.INSPECT_GROUP, new GroupQuery(group, 0, 10)))
                .response(ResponseCode.SUCCESS);
        return (GroupRow) RecordJson.decode(response.body(), Detail.class, GroupRow.class, QueueLag.class)
                .row();
    }

    /** Returns the lag, after checking that the group's description and the metrics agree on it. */
    public long lag() {
        long scraped = ScrapedLag.of(ring, group);
        assertEquals(scraped, row().lag());
        return scraped;
    }
}
