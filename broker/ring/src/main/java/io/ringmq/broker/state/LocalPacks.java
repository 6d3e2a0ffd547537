package io.ringmq.broker.state;

import io.ringmq.store.disk.DiskFile;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateBatch;
import io.ringmq.store.state.StateFiles;
import io.ringmq.store.state.StateStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The packs into which this replica has moved messages from its log. They are no replicated state: each replica has its own. From {@link
 * #firstPosition} to the start of the log, every message that the ring keeps is in a pack, so a missing one is damage. Any thread may
 * read, and one thread at a time may write.
 */
public final class LocalPacks {
    private static final Logger LOG = LoggerFactory.getLogger(LocalPacks.class);

    /** The key in META of the first position. It is absent while the log has every message. */
    private static final byte[] KEY = StateKeys.name("packedFrom");

    private static final long NOTHING_PACKED = Long.MAX_VALUE;
    private static final int MAX_SUSPECTS = 1_024;

    private final StateStore store;
    private final StateFiles files;
    private final UnreadBlocks unread = new UnreadBlocks();

    /** The packs by their first position. Their ranges do not overlap. */
    private final NavigableMap<Long, LocalPack> packs = new ConcurrentSkipListMap<>();

    /** The positions at which a read has failed. */
    private final NavigableSet<Long> suspects = new ConcurrentSkipListSet<>();

    /** The packs that others have replaced, and that a crash has left. */
    private final List<LocalPack> replaced = new ArrayList<>();

    private volatile long packedFrom;
    private volatile long sizeBytes;
    private long generation;

    private LocalPacks(StateStore store) {
        this.store = store;
        files = store.files();
        byte[] stored = store.get(Family.META, KEY);
        packedFrom = stored == null ? NOTHING_PACKED : StateKeys.toLong(stored);
    }

    static LocalPacks load(StateStore store) {
        LocalPacks loaded = new LocalPacks(store);
        try {
            loaded.files.list().stream()
                    .map(LocalPack::parse)
                    .filter(Objects::nonNull)
                    .sorted(Comparator.comparingLong(LocalPack::generation))
                    .forEach(pack -> loaded.replaced.addAll(loaded.add(pack)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the packs of the state", e);
        }
        // A pack is durable before the state's next flush.
        loaded.packs.keySet().stream().findFirst().ifPresent(loaded::coverFrom);
        return loaded;
    }

    /** Adds a pack, and returns those that it replaces. */
    private synchronized List<LocalPack> add(LocalPack pack) {
        List<LocalPack> before = remove(pack.from(), pack.to());
        packs.put(pack.from(), pack);
        generation = Math.max(generation, pack.generation());
        sizeBytes = sizeBytes + pack.sizeBytes();
        return before;
    }

    private synchronized List<LocalPack> remove(long from, long to) {
        Map<Long, LocalPack> inRange = packs.subMap(from, to);
        List<LocalPack> removed = List.copyOf(inRange.values());
        inRange.clear();
        sizeBytes = sizeBytes - removed.stream().mapToLong(LocalPack::sizeBytes).sum();
        return removed;
    }

    /** Returns whether a key in META belongs to this class. */
    static boolean owns(byte[] key) {
        return Arrays.equals(key, KEY);
    }

    /** Returns the physical offset from which this replica has every message that the ring keeps, given the start of its log. */
    public long firstPosition(long logStart) {
        return Math.min(packedFrom, logStart);
    }

    /** Returns the size of all packs. */
    public long sizeBytes() {
        return sizeBytes;
    }

    /** Returns all packs, in the order of the log. */
    public List<LocalPack> all() {
        return List.copyOf(packs.values());
    }

    /** Returns the pack whose range has a position, or else the next pack, or null. */
    public synchronized @Nullable LocalPack from(long position) {
        LocalPack floor = before(position + 1);
        Map.Entry<Long, LocalPack> next = packs.higherEntry(position);
        return floor != null && floor.to() > position ? floor : next == null ? null : next.getValue();
    }

    /** Returns the last pack that begins before a position, or null. */
    public @Nullable LocalPack before(long position) {
        Map.Entry<Long, LocalPack> found = packs.lowerEntry(position);
        return found == null ? null : found.getValue();
    }

    public PackFile open(LocalPack pack) throws IOException {
        return PackFile.open(files, pack);
    }

    /** Returns a reader, which the caller must close. */
    public Reader reader() {
        return new Reader();
    }

    /** Reads messages by physical offset, and keeps the last pack and block open. Not thread-safe. */
    public final class Reader implements AutoCloseable {
        private @Nullable PackFile open;

        /** The block in which an earlier reader has stopped. It serves until the first message that it lacks. */
        private @Nullable ByteBuffer resumed;

        private Reader() {}

        /**
         * Returns the message that was at a physical offset, or null if no pack has it.
         *
         * @throws IOException if its pack is damaged or missing
         */
        public @Nullable ByteBuffer message(long position) throws IOException {
            resumed = resumed == null && open == null ? unread.take(position) : resumed;
            ByteBuffer next = resumed == null ? null : PackFile.find(resumed, position);
            if (next != null) {
                return next;
            }
            resumed = null;
            if (open == null
                    || position < open.pack().from()
                    || position >= open.pack().to()) {
                close();
                // The lock keeps the pack from being replaced before it is open.
                synchronized (LocalPacks.this) {
                    LocalPack pack = from(position);
                    open = pack == null || pack.from() > position ? null : open(pack);
                }
            }
            return open == null ? null : open.message(position);
        }

        @Override
        public void close() throws IOException {
            PackFile closing = open;
            open = null;
            if (closing != null) {
                unread.put(closing.block());
                closing.close();
            } else if (resumed != null) {
                unread.put(resumed);
                resumed = null;
            }
        }
    }

    /** Asks for a repair, because a message at a position could not be read. */
    public void suspect(long position) {
        if (suspects.size() < MAX_SUSPECTS) {
            suspects.add(position);
        }
    }

    /** Asks for the repair of the pack with a name, unless it has been replaced. */
    public void suspect(String name) {
        LocalPack pack = LocalPack.parse(name);
        if (pack != null && pack.equals(packs.get(pack.from()))) {
            suspect(pack.from());
        }
    }

    /** Returns a live view of the positions that await a repair. */
    public NavigableSet<Long> suspects() {
        return suspects;
    }

    /** Begins a pack, instead of any unfinished one. */
    public PackWriter begin(int maxMessages) throws IOException {
        return new PackWriter(files.begin(), maxMessages);
    }

    /** Deletes an unfinished pack, and those that were replaced before a crash. */
    public void tidy() throws IOException {
        files.abandon();
        delete(replaced);
        replaced.clear();
    }

    /**
     * Replaces the packs that begin in a range, none of which may reach beyond it. The log must be durable as far as the state is applied,
     * because the messages that were left out are gone for good.
     *
     * @param writer the new pack; null or empty if the range has no message left
     */
    public void replace(long from, long to, @Nullable PackWriter writer) throws IOException {
        if (writer == null || writer.isEmpty()) {
            files.abandon();
            delete(remove(from, to));
        } else {
            LocalPack pack = new LocalPack(from, to, generation + 1, writer.finish());
            coverFrom(from);
            files.commit(pack.name());
            delete(add(pack));
        }
        suspects.subSet(from, to).clear();
    }

    private void delete(List<LocalPack> obsolete) throws IOException {
        for (LocalPack pack : obsolete) {
            files.delete(pack.name());
            LOG.debug("deleted the pack {}", pack.name());
        }
    }

    /** Records that the ring may keep messages from a position on that are not in the log. */
    public void coverFrom(long position) {
        setPackedFrom(Math.min(packedFrom, position));
    }

    /** Records that the ring keeps no message before a position, which is at most the start of the log. */
    public void keepsNothingBefore(long position, long logStart) {
        setPackedFrom(packs.isEmpty() && position == logStart ? NOTHING_PACKED : Math.max(packedFrom, position));
    }

    private void setPackedFrom(long position) {
        if (position == packedFrom) {
            return;
        }
        try (StateBatch batch = store.newBatch()) {
            if (position == NOTHING_PACKED) {
                batch.delete(Family.META, KEY);
            } else {
                batch.put(Family.META, KEY, StateKeys.longBytes(position));
            }
            batch.prune();
        }
        packedFrom = position;
    }

    /** Like {@link #coverFrom}, but durably, so that the log can be deleted without packs. Its messages then count as damaged. */
    public void giveUpFrom(long logStart) {
        if (logStart < packedFrom) {
            coverFrom(logStart);
            store.flush();
        }
    }

    /** Empties and deletes all packs, which frees their space although a snapshot links them. Their messages count as damaged from then on. */
    public void discard(long logStart) throws IOException {
        giveUpFrom(logStart);
        for (LocalPack pack : remove(0, Long.MAX_VALUE)) {
            try (DiskFile file = files.open(pack.name())) {
                file.truncate(0);
            }
            files.delete(pack.name());
        }
    }
}
