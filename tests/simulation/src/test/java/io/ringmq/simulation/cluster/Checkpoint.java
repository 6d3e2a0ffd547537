package io.ringmq.simulation.cluster;

import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.FrozenState;
import io.ringmq.store.state.KeyRange;
import io.ringmq.store.state.MemoryStateStore;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A state at one moment. It shares its packs with the store, as hard links do: they outlast their deletion, and suffer its damage. */
final class Checkpoint {
    /** The name of the file with the keys and values. */
    static final String STATE = "state";

    final long stateIndex;
    final Map<String, DiskFile> packs = new TreeMap<>();

    private final FrozenState frozen;
    private byte @Nullable [] encoded;

    Checkpoint(StateStore store) {
        stateIndex = store.appliedIndex();
        frozen = store.freeze();
        try {
            for (String name : store.files().list()) {
                packs.put(name, store.files().open(name));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<String> files() {
        return Stream.concat(Stream.of(STATE), packs.keySet().stream()).toList();
    }

    byte[] read(String name) {
        DiskFile pack = packs.get(name);
        if (pack == null) {
            encoded = encoded == null ? encode() : encoded;
            return encoded;
        }
        try {
            ByteBuffer content = ByteBuffer.allocate((int) pack.size());
            pack.read(content, 0);
            return content.array();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private byte[] encode() {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        for (Family family : Family.values()) {
            byte[] name = family.name().getBytes(StandardCharsets.UTF_8);
            frozen.scan(family, KeyRange.all(), (key, value) -> {
                for (byte[] part : List.of(name, key, value)) {
                    file.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                            .putInt(part.length)
                            .array());
                    file.writeBytes(part);
                }
                return true;
            });
        }
        return file.toByteArray();
    }

    /** Returns a store of its own with this state. */
    MemoryStateStore copy() {
        return decode(files().stream().collect(Collectors.toMap(name -> name, this::read)), stateIndex);
    }

    /** Returns the state that the files of a checkpoint hold. */
    static MemoryStateStore decode(Map<String, byte[]> files, long stateIndex) {
        MemoryStateStore store = new MemoryStateStore();
        try (StateBatch batch = store.newBatch()) {
            for (ByteBuffer in = ByteBuffer.wrap(Objects.requireNonNull(files.get(STATE))); in.hasRemaining(); ) {
                batch.put(Family.valueOf(new String(next(in), StandardCharsets.UTF_8)), next(in), next(in));
            }
            store.write(batch, stateIndex);
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                if (!file.getKey().equals(STATE)) {
                    store.files().begin().write(new ByteBuffer[] {ByteBuffer.wrap(file.getValue())}, 0);
                    store.files().commit(file.getKey());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        store.flush();
        return store;
    }

    private static byte[] next(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }
}
