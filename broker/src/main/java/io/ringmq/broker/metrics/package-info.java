/** Metrics and health of a broker, read from its parts when somebody asks: docs/monitoring.md. */
@NullMarked
package io.ringmq.broker.metrics;

import org.jspecify.annotations.NullMarked;
