@NullMarked
package io.ringmq.bench.load.feature;

import org.jspecify.annotations.NullMarked;
