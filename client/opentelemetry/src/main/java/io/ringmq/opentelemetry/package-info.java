/** OpenTelemetry traces and metrics for the SDK; see {@link io.ringmq.opentelemetry.OpenTelemetryInterceptor}. */
@NullMarked
package io.ringmq.opentelemetry;

import org.jspecify.annotations.NullMarked;
