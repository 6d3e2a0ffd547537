package io.ringmq.broker.config;

import io.ringmq.backup.marker.StoreRole;
import io.ringmq.backup.store.StoreUrl;
import io.ringmq.server.settings.SettingKey;
import io.ringmq.server.settings.Settings;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The settings of the backup to an object store.
 *
 * @param url the store, or empty if there is no backup
 * @param allowsGaps whether a full disk is cleaned even of log that has not been uploaded
 * @param archiveUrl the store of the archive, or empty if that is the store of the backup
 */
public record BackupSettings(
        Optional<StoreUrl> url, int windowHours, int intervalMs, boolean allowsGaps, Optional<StoreUrl> archiveUrl) {
    private static final SettingKey<Optional<StoreUrl>> URL = SettingKey.plain(
            "backupUrl",
            "none",
            "s3://BUCKET/PREFIX with options, file:/DIRECTORY, or none",
            "Where the rings are [backed up](../how-to/backup.md), the same on every node. The"
                    + " [options](../how-to/object-stores.md#the-url) are"
                    + " ?region=NAME&endpoint=URL&pathStyle=BOOLEAN&tlsTrusted=FILE&credentials=SOURCE; the source is environment"
                    + " (default), profile, instance, container or web-identity. All nodes must share a directory.",
            BackupSettings::parseUrl);
    private static final SettingKey<Integer> WINDOW_HOURS = SettingKey.time(
            "backupWindowHours",
            48,
            TimeUnit.HOURS,
            1,
            35 * 24,
            "How far back a ring can be restored. Older restore points are deleted from the backup.");
    private static final SettingKey<Integer> INTERVAL_MS = SettingKey.time(
            "backupIntervalMs",
            5_000,
            TimeUnit.MILLISECONDS,
            1_000,
            600_000,
            "Milliseconds between two restore points. Each takes a request to the store per ring.");
    private static final SettingKey<String> WHEN_DISK_FULL = SettingKey.plain(
            "backupWhenDiskFull",
            "refuse",
            "refuse or gap",
            "What happens when the disk fills with log that is not yet in the backup or the archive. refuse keeps it and rejects messages."
                    + " gap deletes it above diskSpaceCleanForciblyRatio, except for needed messages, and the backup and the archive lack that period.",
            BackupSettings::parsePolicy);
    private static final SettingKey<Optional<StoreUrl>> ARCHIVE_URL = SettingKey.plain(
            "archiveUrl",
            "none",
            "s3://BUCKET/PREFIX with options, file:/DIRECTORY, or none",
            "Where topics with a [long retention](../retention.md) are archived, the same on every node. With none, the archive is in backupUrl.",
            BackupSettings::parseUrl);
    static final KeyGroup KEYS = new KeyGroup("Backup", URL, WINDOW_HOURS, INTERVAL_MS, WHEN_DISK_FULL, ARCHIVE_URL);

    static BackupSettings of(Settings values) {
        return new BackupSettings(
                values.get(URL),
                values.get(WINDOW_HOURS),
                values.get(INTERVAL_MS),
                values.get(WHEN_DISK_FULL).equals("gap"),
                values.get(ARCHIVE_URL));
    }

    /** Returns the store of each role that has one. */
    public Map<StoreRole, StoreUrl> stores() {
        Map<StoreRole, StoreUrl> stores = new EnumMap<>(StoreRole.class);
        url.ifPresent(found -> stores.put(StoreRole.BACKUP, found));
        archiveUrl.or(() -> url).ifPresent(found -> stores.put(StoreRole.ARCHIVE, found));
        return stores;
    }

    private static Optional<StoreUrl> parseUrl(String text) {
        if (text.equalsIgnoreCase("none")) {
            return Optional.empty();
        }
        StoreUrl url = StoreUrl.parse(text);
        if (url instanceof StoreUrl.Directory directory && !directory.path().isAbsolute()) {
            throw new IllegalArgumentException("needs the absolute path of the directory, as file:/DIRECTORY");
        }
        return Optional.of(url);
    }

    private static String parsePolicy(String text) {
        String policy = text.toLowerCase(Locale.ROOT);
        if (!policy.equals("refuse") && !policy.equals("gap")) {
            throw new IllegalArgumentException("'" + text + "' is neither refuse nor gap");
        }
        return policy;
    }
}
