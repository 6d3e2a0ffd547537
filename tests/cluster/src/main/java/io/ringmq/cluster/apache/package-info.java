/** Clusters of Apache RocketMQ's own servers on loopback. */
@NullMarked
package io.ringmq.cluster.apache;

import org.jspecify.annotations.NullMarked;
