@NullMarked
package io.ringmq.broker.failover;

import org.jspecify.annotations.NullMarked;
