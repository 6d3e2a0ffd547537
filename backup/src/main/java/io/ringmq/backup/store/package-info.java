/** The port to an object store, and its implementation on a directory. This package knows nothing of rings. */
@NullMarked
package io.ringmq.backup.store;

import org.jspecify.annotations.NullMarked;
