package io.ringmq.broker.state;

import io.ringmq.store.state.Family;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.StateStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** A log with the digest that a release's state had after each entry. The recorder compiles this file against that release. */
record FrozenLog(List<Step> steps) {

    /** An entry, what it does, and the digest of the state after it. */
    record Step(String description, Entry entry, long digest) {}

    static FrozenLog read(InputStream file) throws IOException {
        List<Step> steps = new ArrayList<>();
        try (DataInputStream in = new DataInputStream(new GZIPInputStream(file))) {
            for (int left = in.readInt(); left > 0; left--) {
                String description = in.readUTF();
                Entry entry = new Entry(
                        in.readLong(), in.readLong(), in.readLong(), ByteBuffer.wrap(in.readNBytes(in.readInt())));
                steps.add(new Step(description, entry, in.readLong()));
            }
        }
        return new FrozenLog(steps);
    }

    void write(OutputStream file) throws IOException {
        try (DataOutputStream out = new DataOutputStream(new GZIPOutputStream(file))) {
            out.writeInt(steps.size());
            for (Step step : steps) {
                byte[] body = new byte[step.entry.body().remaining()];
                step.entry.body().duplicate().get(body);
                out.writeUTF(step.description);
                out.writeLong(step.entry.index());
                out.writeLong(step.entry.term());
                out.writeLong(step.entry.bodyOffset());
                out.writeInt(body.length);
                out.write(body);
                out.writeLong(step.digest);
            }
        }
    }

    /** Returns the checksum of all keys and values that replicas must have in common. */
    static long digest(StateStore store) {
        CRC32C crc = new CRC32C();
        for (Family family : Family.values()) {
            store.scan(family, KeyRange.all(), StateStore.Direction.ASCENDING, (key, value) -> {
                if (!family.isLocal() && SharedState.isSameEverywhere(family, key)) {
                    crc.update(ByteBuffer.allocate(3 * Integer.BYTES)
                            .putInt(family.name().hashCode())
                            .putInt(key.length)
                            .putInt(value.length)
                            .array());
                    crc.update(key);
                    crc.update(value);
                }
                return true;
            });
        }
        return crc.getValue();
    }
}
