package io.ringmq.client.admin;

/**
 * The kind of messages that a topic is for, stored in its attribute {@code message.type}. RocketMQ's gRPC clients can
 * send only messages of that kind to the topic. This SDK and the remoting clients can send any kind.
 */
public enum TopicType {
    /** Any message. This is the type of a topic that has not been given one of the other types. */
    UNSPECIFIED,
    /** Messages without an ordering key, a delay, a transaction or a priority. */
    NORMAL,
    /** Messages with an ordering key. */
    FIFO,
    /** Messages that are delivered later. */
    DELAY,
    /** Transactional messages. */
    TRANSACTION,
    /** Messages with a priority. Simple consumers receive the highest priority first. Each queue holds one priority. */
    PRIORITY,
    /** Any message without a priority. */
    MIXED,
    /** Messages that each name a lite topic. See {@link Topics#createLite}. */
    LITE;

    static final String ATTRIBUTE = "message.type";
}
