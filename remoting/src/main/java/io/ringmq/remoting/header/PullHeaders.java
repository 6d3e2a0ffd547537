package io.ringmq.remoting.header;

import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.HeaderWriter;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Headers of pulls. */
public final class PullHeaders {
    private PullHeaders() {}

    /**
     * Header of the requests 11, PULL_MESSAGE, and 361, LITE_PULL_MESSAGE, which are equivalent.
     *
     * @param queueOffset the first queue offset to read
     * @param sysFlag the bits below
     * @param commitOffset the next offset that the group will consume; valid with {@link #COMMIT_OFFSET}
     * @param suspendTimeoutMs how long to hold the request while there are no messages; valid with {@link #SUSPEND}
     * @param subscription the filter expression; valid with {@link #SUBSCRIPTION}
     * @param subscriptionVersion the version of the group's subscription that the client knows
     * @param expressionType TAG, SQL92, or null for TAG
     * @param maxBytes the maximum bytes of messages to return, or null to let the broker choose
     */
    public record PullMessageHeader(
            String consumerGroup,
            String topic,
            int queueId,
            long queueOffset,
            int maxMessages,
            int sysFlag,
            long commitOffset,
            long suspendTimeoutMs,
            @Nullable String subscription,
            long subscriptionVersion,
            @Nullable String expressionType,
            @Nullable Integer maxBytes)
            implements Header {
        /** Bit of sysFlag: the request carries an offset to commit. */
        public static final int COMMIT_OFFSET = 1;
        /** Bit of sysFlag: the broker may hold the request until a message arrives. */
        public static final int SUSPEND = 1 << 1;
        /** Bit of sysFlag: the request carries a filter expression of its own. */
        public static final int SUBSCRIPTION = 1 << 2;
        /** Bit of sysFlag: the consumer manages its queues itself. */
        public static final int LITE_PULL = 1 << 4;

        public static PullMessageHeader parse(Command command) {
            HeaderReader in = new HeaderReader(command);
            return new PullMessageHeader(
                    in.name("consumerGroup"),
                    in.name("topic"),
                    in.integer("queueId"),
                    in.number("queueOffset"),
                    in.integer("maxMsgNums"),
                    in.integer("sysFlag"),
                    in.number("commitOffset"),
                    in.number("suspendTimeoutMillis"),
                    in.optional("subscription"),
                    in.number("subVersion"),
                    in.optional("expressionType"),
                    in.optionalInteger("maxMsgBytes"));
        }

        /**
         * Returns whether a pull is read-only: it uses the readers' group, carries its own filter and commits nothing.
         */
        public static boolean isWithoutGroup(Command pull) {
            return GroupNames.READERS.equals(pull.fields().get("consumerGroup"))
                    && (new HeaderReader(pull).integer("sysFlag") & (COMMIT_OFFSET | SUBSCRIPTION)) == SUBSCRIPTION;
        }

        /** Returns a copy of a pull that commits nothing. */
        public static Command withoutCommit(Command pull) {
            return pull.withField(
                    "sysFlag", Long.toString(new HeaderReader(pull).number("sysFlag", 0) & ~COMMIT_OFFSET));
        }

        /** Returns whether a bit such as {@link #SUSPEND} is set in sysFlag. */
        public boolean has(int bit) {
            return (sysFlag & bit) != 0;
        }

        /**
         * Returns whether the pull comes from the RingMQ SDK, whose byte limit is its free buffer space, however large.
         * Stock clients that send a byte limit always send an expression type too.
         */
        public boolean hasTrustedByteLimit() {
            return maxBytes != null && expressionType == null;
        }

        @Override
        public Map<String, String> toFields() {
            return new HeaderWriter()
                    .put("consumerGroup", consumerGroup)
                    .put("topic", topic)
                    .put("queueId", queueId)
                    .put("queueOffset", queueOffset)
                    .put("maxMsgNums", maxMessages)
                    .put("sysFlag", sysFlag)
                    .put("commitOffset", commitOffset)
                    .put("suspendTimeoutMillis", suspendTimeoutMs)
                    .putOptional("subscription", subscription)
                    .put("subVersion", subscriptionVersion)
                    .putOptional("expressionType", expressionType)
                    .putOptional("maxMsgBytes", maxBytes)
                    .fields();
        }
    }

    /**
     * Header of the response to a pull (codes 11 and 361), with every response code.
     *
     * @param suggestedBrokerId the replica to pull from next
     * @param nextBeginOffset the queue offset to pull from next
     * @param maxOffset the queue offset after the last readable message
     */
    public record PullMessageResponseHeader(
            long suggestedBrokerId, long nextBeginOffset, long minOffset, long maxOffset) implements Header {
        public static PullMessageResponseHeader parse(Command command) {
            HeaderReader in = new HeaderReader(command);
            return new PullMessageResponseHeader(
                    in.number("suggestWhichBrokerId"),
                    in.number("nextBeginOffset"),
                    in.number("minOffset"),
                    in.number("maxOffset"));
        }

        @Override
        public Map<String, String> toFields() {
            return new HeaderWriter()
                    .put("suggestWhichBrokerId", suggestedBrokerId)
                    .put("nextBeginOffset", nextBeginOffset)
                    .put("minOffset", minOffset)
                    .put("maxOffset", maxOffset)
                    .fields();
        }
    }
}
