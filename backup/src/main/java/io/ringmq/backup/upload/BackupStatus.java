package io.ringmq.backup.upload;

import io.ringmq.backup.format.BackupId;
import org.jspecify.annotations.Nullable;

/**
 * A replica's view of its ring's backup.
 *
 * @param backup null until the replica knows its incarnation
 * @param restorable whether the end of the backup can be restored; only the leader knows it
 * @param ageMs the age of the last restore point, or -1 on a follower and if the leader has seen none
 * @param pendingBytes the size of the replica's log that is not known to be in the backup
 * @param holes the number of places at which the backup lacks entries
 * @param problem why the backup currently fails on this node, or null
 */
public record BackupStatus(
        @Nullable BackupId backup,
        boolean restorable,
        long ageMs,
        long pendingBytes,
        int holes,
        @Nullable String problem) {}
