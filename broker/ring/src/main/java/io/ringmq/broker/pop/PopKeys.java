package io.ringmq.broker.pop;

import io.ringmq.broker.state.PayloadWriter;

/**
 * The keys of {@link PopState} in the store, in the notation of {@link PopCommand}:
 *
 * <pre>
 *  key              value
 *  'C', batch       the checkpoint
 *  'L', queue       the batch of a lite topic; see LiteBatches
 *  'M', group,topic the payload of POP_MODE; absent if the group pulls
 *  'O', queue       the ordered batch; absent if none of its messages is in flight
 *  'Q', queue       next offset 8, { offset of a dead letter that an ordered pop may deliver again 8 } *  'V'              the id of the next virtual queue 8
 * </pre>
 *
 * @see PopCheckpoint
 * @see OrderedBatch
 */
final class PopKeys {
    static final byte CHECKPOINT = 'C';
    static final byte MODE = 'M';
    static final byte ORDERED = 'O';
    static final byte QUEUE = 'Q';
    static final byte VIRTUAL = 'L';
    static final byte NEXT_VIRTUAL_ID = 'V';

    private PopKeys() {}

    static byte[] checkpoint(PopBatch batch) {
        return batch.write(new PayloadWriter().putByte(CHECKPOINT)).toBytes();
    }

    static byte[] mode(String group, String topic) {
        return new PayloadWriter().putByte(MODE).putText(group).putText(topic).toBytes();
    }

    static byte[] ordered(GroupQueue queue) {
        return queue.write(new PayloadWriter().putByte(ORDERED)).toBytes();
    }

    static byte[] virtual(GroupQueue queue) {
        return queue.write(new PayloadWriter().putByte(VIRTUAL)).toBytes();
    }

    static byte[] nextVirtualId() {
        return new byte[] {NEXT_VIRTUAL_ID};
    }

    static byte[] queue(GroupQueue queue) {
        return queue.write(new PayloadWriter().putByte(QUEUE)).toBytes();
    }
}
