/** Backups of rings in an object store (docs/adr/0051). */
@NullMarked
package io.ringmq.backup;

import org.jspecify.annotations.NullMarked;
