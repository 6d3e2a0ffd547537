package io.ringmq.broker.metrics;

import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.http.Samples;
import org.jspecify.annotations.Nullable;

/** Reports the metrics of a ring's backup. A node without {@code backupUrl} has none. */
final class BackupMetrics {
    private BackupMetrics() {}

    static void collect(Samples samples, ReplicaStatusBody.@Nullable BackupView backup, boolean leads) {
        if (backup == null) {
            return;
        }
        samples.gauge("ringmq_backup_failing", "Whether the backup fails on this node.", backup.problem() != null);
        samples.gauge(
                "ringmq_backup_pending_bytes", "Log that is not known to be in the backup.", backup.pendingBytes());
        if (!leads) {
            return;
        }
        samples.gauge(
                "ringmq_backup_restorable", "Whether the end of the backup can be restored.", backup.restorable());
        samples.gauge("ringmq_backup_gaps", "Places at which the backup lacks log.", backup.holes());
        if (backup.ageMs() >= 0) {
            samples.gauge("ringmq_backup_age_seconds", "Age of the last restore point.", backup.ageMs() / 1000.0);
        }
    }
}
