package io.ringmq.broker.group;

import io.ringmq.broker.filter.TagHashes;
import io.ringmq.remoting.body.HeartbeatBodies.SubscriptionBody;
import java.util.List;
import java.util.Set;

/**
 * A consumer's subscription to a topic.
 *
 * @param expressionType TAG or the name of another filter language
 * @param expression the filter as the consumer wrote it
 * @param tagHashes the hashes of the subscribed tags, as the consumer computed them; empty for all messages
 * @param version grows each time the consumer changes its subscription
 */
public record Subscription(
        String topic, String expressionType, String expression, Set<Integer> tagHashes, long version) {
    private static final int HEAP_BYTES = 240;
    private static final int HASH_BYTES = 24;

    static Subscription of(SubscriptionBody body) {
        return new Subscription(
                body.topic(),
                body.expressionType(),
                body.subString(),
                new TagHashes(body.codeSet().stream().mapToInt(Integer::intValue)),
                body.subVersion());
    }

    long heapBytes() {
        return HEAP_BYTES
                + 2L * (topic.length() + expressionType.length() + expression.length())
                + (long) HASH_BYTES * tagHashes.size();
    }

    /** Returns the wire form. It has no tags, because only their hashes are kept. */
    public SubscriptionBody body() {
        return new SubscriptionBody(
                topic, expression, expressionType, List.of(), List.copyOf(tagHashes), version, false);
    }
}
