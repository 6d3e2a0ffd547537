/** Clients of one process that are in different zones. */
@NullMarked
package io.ringmq.bench.load.zone;

import org.jspecify.annotations.NullMarked;
