package io.ringmq.broker.pop;

import io.ringmq.broker.state.OffsetCommit;
import io.ringmq.broker.state.PayloadReader;
import io.ringmq.broker.state.PayloadWriter;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.message.LiteTopics;

/**
 * A queue as consumed by one consumer group. The encoding is:
 *
 * <pre>
 *  group text, topic text, queue id 4
 * </pre>
 */
public record GroupQueue(String group, String topic, int queueId) {

    public GroupQueue {
        if (queueId < 0) {
            throw new IllegalArgumentException(
                    "queue " + queueId + " of topic " + topic + " for group " + group + " has a negative id");
        }
    }

    /** Returns whether the queue stands for one batch of a lite topic; see {@link LiteBatches}. */
    public boolean isVirtual() {
        return isVirtual(queueId);
    }

    public static boolean isVirtual(int queueId) {
        return queueId >= TopicConfig.MAX_QUEUES;
    }

    /** Returns the id of the queue that stores the messages. */
    int storedQueueId() {
        return isVirtual() ? LiteTopics.QUEUE_ID : queueId;
    }

    PayloadWriter write(PayloadWriter out) {
        return out.putText(group).putText(topic).putInt(queueId);
    }

    static GroupQueue of(OffsetCommit commit) {
        return new GroupQueue(commit.group(), commit.topic(), commit.queueId());
    }

    static GroupQueue read(PayloadReader in) {
        return new GroupQueue(in.getText(), in.getText(), in.getInt());
    }
}
