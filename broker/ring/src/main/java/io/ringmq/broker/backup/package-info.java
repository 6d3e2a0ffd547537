/** Connects a ring to its backup in an object store (docs/adr/0051). */
@NullMarked
package io.ringmq.broker.backup;

import org.jspecify.annotations.NullMarked;
