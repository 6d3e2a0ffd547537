package io.ringmq.broker.main;

import io.ringmq.backup.ObjectStores;
import io.ringmq.backup.store.ObjectStore;
import io.ringmq.backup.store.StoreUrl;
import io.ringmq.backup.upload.BackupOptions;
import io.ringmq.backup.upload.FinalUploads;
import io.ringmq.broker.config.BackupSettings;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.runtime.BackupTarget;
import io.ringmq.server.admin.AdminKey;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The object store that the rings of a node share for their backups, if {@code backupUrl} is set. */
final class NodeBackup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);

    /** One thread for the log, and one for snapshots and sweeps. */
    private static final int THREADS_PER_RING = 2;

    final FinalUploads finalUploads = new FinalUploads(System::nanoTime);

    private final BackupSettings settings;
    private final @Nullable ObjectStore store;
    private final Map<String, String> restoredSettings;

    /**
     * Opens the store without contacting it.
     *
     * @throws IOException if the region or the credentials are missing
     */
    NodeBackup(BrokerConfig config, @Nullable AdminKey key) throws IOException {
        settings = config.storage().backup();
        restoredSettings = NodeIntroduction.sharedSettings(config, key);
        StoreUrl url = settings.url().orElse(null);
        try {
            store = url == null ? null : ObjectStores.open(url, System.getenv());
        } catch (IOException e) {
            throw new IOException("backupUrl: " + e.getMessage(), e);
        }
        if (url instanceof StoreUrl.Bucket bucket) {
            LOG.info("backups go to {}, with credentials from the source '{}'", url, bucket.credentials());
        } else if (url != null) {
            LOG.info("backups go to {}", url);
        }
    }

    /** Returns the target of a ring, whose threads end with these resources, or null if there is no backup. */
    @Nullable
    BackupTarget target(String ring, Closer resources) {
        if (store == null) {
            return null;
        }
        BackupOptions options = new BackupOptions(
                settings.intervalMs(), TimeUnit.HOURS.toMillis(settings.windowHours()), restoredSettings);
        DutyPool threads = resources.add(new DutyPool(ring + "-backup", THREADS_PER_RING));
        return new BackupTarget(store, threads, options, settings.allowsGaps());
    }

    @Override
    public void close() {
        if (store != null) {
            store.close();
        }
    }
}
