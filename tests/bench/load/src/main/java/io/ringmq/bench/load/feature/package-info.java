/** The features of RocketMQ's protocols as workloads. Their loops and checks are here, and a {@code FeatureClient} makes the calls. */
@NullMarked
package io.ringmq.bench.load.feature;

import org.jspecify.annotations.NullMarked;
