/** Adapter of RocketMQ's gRPC client for Java 5.2.2, for RingMQ and for Apache RocketMQ's proxy. */
@NullMarked
package io.ringmq.bench.load.grpc;

import org.jspecify.annotations.NullMarked;
