/** The requests of clients about tables: keys, ranges, changes and steps. The rows are in {@code table}, and {@code step} commits. */
@NullMarked
package io.ringmq.broker.kv;

import org.jspecify.annotations.NullMarked;
