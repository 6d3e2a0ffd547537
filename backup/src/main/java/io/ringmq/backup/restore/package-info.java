/** Chooses a restore point, and downloads or verifies the objects of a backup. Nothing here writes to a store. */
@NullMarked
package io.ringmq.backup.restore;

import org.jspecify.annotations.NullMarked;
