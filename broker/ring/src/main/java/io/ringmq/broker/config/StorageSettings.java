package io.ringmq.broker.config;

import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.server.settings.Settings;
import io.ringmq.store.commitlog.FlushMode;
import java.util.List;

/**
 * The settings for durability and disk usage.
 *
 * @param flush when a write counts as stored
 * @param segmentBytes the size of a log segment
 * @param state the settings of a ring's state store
 * @param minFreeDiskBytes the free space below which sends are refused
 * @param retention when log segments are deleted
 * @param snapshots when snapshots are taken
 * @param backup the backup to an object store
 * @param skipped the log entries that are not applied
 */
public record StorageSettings(
        FlushMode flush,
        long segmentBytes,
        State state,
        long minFreeDiskBytes,
        RetentionSettings retention,
        SnapshotSettings snapshots,
        BackupSettings backup,
        List<SkippedEntry> skipped) {

    /**
     * The settings of a ring's state store.
     *
     * @param memoryBytes the memory for unflushed state
     * @param flushIntervalMs the time between flushes
     */
    public record State(long memoryBytes, int flushIntervalMs) {}

    static StorageSettings of(Settings values) {
        return new StorageSettings(
                values.get(Keys.FLUSH),
                values.get(Keys.SEGMENT_BYTES),
                new State(
                        values.get(Keys.STATE_MEMORY_BYTES).orElse(Share.UNFLUSHED_STATE.ofThisProcess()),
                        values.get(Keys.STATE_FLUSH_INTERVAL_MS)),
                values.get(Keys.MIN_FREE_DISK_BYTES),
                RetentionSettings.of(values),
                SnapshotSettings.of(values),
                BackupSettings.of(values),
                values.get(SkippedEntry.KEY));
    }
}
