/** Three zones on one machine: the delay between them, and the bytes that cross. */
@NullMarked
package io.ringmq.bench.zone;

import org.jspecify.annotations.NullMarked;
