@NullMarked
package io.ringmq.bench.load.zone;

import org.jspecify.annotations.NullMarked;
