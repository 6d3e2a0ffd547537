/** Retention by topic: expiry, the archive of packs in an object store, and reads from it. */
@NullMarked
package io.ringmq.broker.archive;

import org.jspecify.annotations.NullMarked;
