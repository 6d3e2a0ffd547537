package io.ringmq.store.queue;

import io.ringmq.store.state.StateStoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The encoding of consecutive messages of one queue: those that one log entry has added, or those of a page. Varints are base 128, least significant group
 * first; signed ones are zigzag encoded.
 *
 * <pre>
 *  size    field
 *  1       format version, 1 or 2
 *  varint  number of messages, at least 1
 *  varint  in version 2: the size of the queue's earlier messages that are in records of this version
 *  ---- for each message ----
 *  varint  bytes between the end of the message before and this one; for the first: its physical offset
 *  varint  size in bytes
 *  signed  tag hash
 *  signed  store timestamp (ms) minus that of the message before; for the first: the timestamp
 * </pre>
 */
final class IndexRecord {

    /** Stands for the size of the earlier messages in a record that does not have it. */
    static final long UNCOUNTED = -1;

    private static final byte VERSION = 1;
    private static final byte COUNTING_VERSION = 2;
    private static final int MAX_VARINT_BYTES = 10;
    private static final int MAX_MESSAGE_BYTES = 4 * MAX_VARINT_BYTES;

    private IndexRecord() {}

    static byte[] encode(List<IndexedMessage> messages, long bytesBefore) {
        Writer record = new Writer(messages.size(), bytesBefore);
        messages.forEach(record::add);
        return record.toBytes();
    }

    /** Encodes a record one message at a time. */
    static final class Writer {

        private ByteBuffer out = ByteBuffer.allocate(1 + 2 * MAX_VARINT_BYTES + 2 * MAX_MESSAGE_BYTES);
        private int missing;
        private long end;
        private long timestampMs;

        Writer(int messages, long bytesBefore) {
            missing = messages;
            out.put(bytesBefore == UNCOUNTED ? VERSION : COUNTING_VERSION);
            putVarint(out, messages);
            if (bytesBefore != UNCOUNTED) {
                putVarint(out, bytesBefore);
            }
        }

        /** Adds the next message, and returns whether it was the last. */
        boolean add(IndexedMessage message) {
            if (message.physicalOffset() < end || message.sizeBytes() < 0) {
                throw new IllegalStateException(message + " overlaps the message before, which ends at " + end);
            }
            if (out.remaining() < MAX_MESSAGE_BYTES) {
                out = ByteBuffer.allocate(2 * out.capacity()).put(out.flip());
            }
            putVarint(out, message.physicalOffset() - end);
            putVarint(out, message.sizeBytes());
            putSigned(out, message.tagHash());
            putSigned(out, message.storeTimestampMs() - timestampMs);
            end = message.physicalOffset() + message.sizeBytes();
            timestampMs = message.storeTimestampMs();
            return --missing == 0;
        }

        int capacityBytes() {
            return out.capacity();
        }

        byte[] toBytes() {
            return Arrays.copyOf(out.array(), out.position());
        }
    }

    /** Returns the messages of a record whose first message has the queue offset {@code baseOffset}. */
    static List<QueueEntry> decode(long baseOffset, byte[] record) {
        return decode(baseOffset, record, Integer.MAX_VALUE);
    }

    /** Decodes at most the given number of messages from the start of a record. */
    static List<QueueEntry> decode(long baseOffset, byte[] record, long maxMessages) {
        List<QueueEntry> entries = new ArrayList<>();
        decode(baseOffset, record, 0, Math.min(maxMessages, Integer.MAX_VALUE), entries);
        return entries;
    }

    /** Skips some messages of a record, and adds at most the given number of the next ones to a list. */
    static void decode(long baseOffset, byte[] record, long skipped, long maxMessages, List<QueueEntry> entries) {
        Reader in = new Reader(record, 0);
        try {
            int total = count(in);
            int count = (int) Math.min(total, Math.min(total, skipped) + maxMessages);
            long end = 0;
            long timestampMs = 0;
            for (int i = 0; i < count; i++) {
                long physicalOffset = end + in.varint();
                int sizeBytes = Math.toIntExact(in.varint());
                long tagHash = in.signed();
                timestampMs += in.signed();
                end = physicalOffset + sizeBytes;
                if (i >= skipped) {
                    entries.add(new QueueEntry(baseOffset + i, physicalOffset, sizeBytes, tagHash, timestampMs));
                }
            }
            if (count == total && in.remaining() > 0) {
                throw new StateStoreException("queue index record has " + in.remaining() + " bytes too many");
            }
        } catch (ArrayIndexOutOfBoundsException | ArithmeticException e) {
            throw new StateStoreException("queue index record at queue offset " + baseOffset + " is damaged", e);
        }
    }

    static long firstPhysicalOffset(byte[] record) {
        Reader in = new Reader(record, 0);
        try {
            var _ = count(in);
            return in.varint();
        } catch (ArrayIndexOutOfBoundsException | ArithmeticException e) {
            throw new StateStoreException("a queue index record is damaged", e);
        }
    }

    /** Returns the size of the queue's counted messages before a record, or {@link #UNCOUNTED}. The record must have been decoded. */
    static long bytesBefore(byte[] record) {
        Reader in = new Reader(record, 1);
        var _ = in.varint();
        return record[0] == COUNTING_VERSION ? in.varint() : UNCOUNTED;
    }

    /** Reads the fields before the first message, and returns the number of messages. */
    private static int count(Reader in) {
        byte version = in.next();
        long count = in.varint();
        if ((version != VERSION && version != COUNTING_VERSION) || count < 1 || count > in.remaining()) {
            throw new StateStoreException("queue index record of version " + version + " with " + count
                    + " messages in " + in.remaining() + " bytes is not known here");
        }
        if (version == COUNTING_VERSION) {
            var _ = in.varint();
        }
        return (int) count;
    }

    private static void putSigned(ByteBuffer out, long value) {
        putVarint(out, (value << 1) ^ (value >> 63));
    }

    private static void putVarint(ByteBuffer out, long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            out.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        out.put((byte) rest);
    }

    /** Reads from the array without a buffer, because a scan for a tag spends much of its time here. */
    private static final class Reader {

        private final byte[] record;
        private int position;

        Reader(byte[] record, int position) {
            this.record = record;
            this.position = position;
        }

        byte next() {
            return record[position++];
        }

        int remaining() {
            return record.length - position;
        }

        long signed() {
            long zigzag = varint();
            return (zigzag >>> 1) ^ -(zigzag & 1);
        }

        long varint() {
            int at = position;
            long value = 0;
            for (int shift = 0; shift < Long.SIZE; shift += 7) {
                byte group = record[at++];
                value |= (group & 0x7fL) << shift;
                if (group >= 0) {
                    position = at;
                    return value;
                }
            }
            throw new ArithmeticException("varint longer than 64 bits");
        }
    }
}
