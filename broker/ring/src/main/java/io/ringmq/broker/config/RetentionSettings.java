package io.ringmq.broker.config;

import io.ringmq.server.settings.LiveKeys;
import io.ringmq.server.settings.Settings;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings that determine when messages that nobody needs are deleted.
 *
 * @param reservedHours the age from which they are deleted
 * @param deleteHours the hours of the day, 0 to 23, in which old messages are deleted
 * @param maxLogBytes the size of one ring's log above which its oldest messages count as old
 * @param ratios the thresholds of disk usage
 */
public record RetentionSettings(int reservedHours, Set<Integer> deleteHours, long maxLogBytes, DiskRatios ratios) {

    /**
     * Thresholds of disk usage, in percent of the disk less {@code minFreeDiskBytes}.
     *
     * @param maxUsedPercent above this, finished messages are deleted regardless of age
     * @param cleanForciblyPercent above this, a leader hands over, and expired groups lose their backlogs
     * @param warningPercent above this, the topics that hold the most are refused
     */
    public record DiskRatios(int maxUsedPercent, int cleanForciblyPercent, int warningPercent) {

        /** Returns the conflict between the thresholds, if there is one. */
        Optional<String> problem() {
            return cleanForciblyPercent >= maxUsedPercent
                    ? Optional.empty()
                    : Optional.of("diskSpaceCleanForciblyRatio " + cleanForciblyPercent
                            + " is below diskMaxUsedSpaceRatio " + maxUsedPercent
                            + "; the backlogs of expired groups would be deleted before finished messages");
        }
    }

    /** Returns these settings with a ring's overrides applied; see {@link LiveKey}. */
    public RetentionSettings changedBy(Map<String, String> changes) {
        return changes.isEmpty()
                ? this
                : new RetentionSettings(
                        LiveKey.FILE_RESERVED_TIME.effectiveValue(changes, reservedHours),
                        LiveKey.DELETE_WHEN.effectiveValue(changes, deleteHours),
                        LiveKey.MAX_LOG_BYTES.effectiveValue(changes, maxLogBytes),
                        ratios);
    }

    static RetentionSettings of(Settings values) {
        return new RetentionSettings(
                values.get(LiveKeys.FILE_RESERVED_TIME),
                values.get(LiveKeys.DELETE_WHEN),
                values.get(LiveKeys.MAX_LOG_BYTES),
                new DiskRatios(
                        values.get(Keys.DISK_MAX_USED_RATIO),
                        values.get(Keys.DISK_CLEAN_FORCIBLY_RATIO),
                        values.get(Keys.DISK_WARNING_RATIO)));
    }
}
