/** The step: conditional writes to tables, messages and the progress of consumers, in one record. */
@NullMarked
package io.ringmq.broker.step;

import org.jspecify.annotations.NullMarked;
