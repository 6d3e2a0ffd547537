/** Tests of what the console shows of a ring. */
@NullMarked
package io.ringmq.broker.inspect;

import org.jspecify.annotations.NullMarked;
