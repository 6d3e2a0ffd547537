package io.ringmq.broker.pop;

import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.remoting.message.ReceiptHandle;
import io.ringmq.remoting.message.TopicNames;

/** Converts between receipts and the {@linkplain ReceiptHandle handles} of remoting. */
final class ReceiptWire {
    /**
     * The revive queue id in handles. RocketMQ spreads its records of popped messages over revive queues, but a ring
     * has none.
     */
    static final int NO_REVIVE_QUEUE = 0;

    /** The start offset of a receipt that no pop has issued. */
    private static final long INVALID_START_OFFSET = -1;

    private final String ringName;
    private final CatalogView catalog;

    ReceiptWire(String ringName, CatalogView catalog) {
        this.ringName = ringName;
        this.catalog = catalog;
    }

    static String flag(DeliveryId deliveryId) {
        return deliveryId.isRedelivery() ? ReceiptHandle.RETRY_UNDERSCORE : ReceiptHandle.NORMAL;
    }

    static int reviveQueueId(DeliveryId deliveryId) {
        return deliveryId.inOrder() ? ReceiptHandle.IN_ORDER : NO_REVIVE_QUEUE;
    }

    /**
     * Encodes a receipt as a handle.
     *
     * @param invisibleMs the invisible time, which only clients read
     */
    String encode(PopReceipt receipt, long invisibleMs) {
        DeliveryId deliveryId = receipt.deliveryId();
        return new ReceiptHandle(
                        deliveryId.startOffset(),
                        deliveryId.popTimeMs(),
                        invisibleMs,
                        reviveQueueId(deliveryId),
                        flag(deliveryId),
                        ringName,
                        deliveryId.queueId(),
                        receipt.offset())
                .encode();
    }

    /**
     * Parses a handle.
     *
     * @throws RefusedException with BAD_HANDLE if the text is not a receipt handle
     */
    static ReceiptHandle parse(String text) {
        try {
            return ReceiptHandle.parse(text);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(Reason.BAD_HANDLE, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the receipt of the message that a request names. If the handle belongs to another message, the receipt is
     * invalid.
     */
    PopReceipt receipt(String group, String topic, int queueId, long offset, ReceiptHandle handle) {
        boolean matches = handle.queueId() == queueId && handle.offset() == offset;
        DeliveryId deliveryId = new DeliveryId(
                group,
                topic(group, topic),
                queueId,
                matches ? handle.startOffset() : INVALID_START_OFFSET,
                handle.popTimeMs(),
                handle.reviveQueueId() == ReceiptHandle.IN_ORDER);
        return new PopReceipt(deliveryId, offset);
    }

    /**
     * Resolves the topic name that a client sent. Clients that know only retry flag 1 send {@code %RETRY%group_topic},
     * in which the end of the group name is ambiguous, so the request's group is used to split it.
     */
    String topic(String group, String name) {
        String oldPrefix = TopicNames.RETRY_PREFIX + group + '_';
        if (!name.startsWith(oldPrefix)) {
            return name;
        }
        String retry = TopicNames.popRetry(group, name.substring(oldPrefix.length()));
        return catalog.topic(retry) == null && catalog.topic(name) != null ? name : retry;
    }
}
