/** What the console shows of a ring: lists by the page, lag, messages, settings. */
@NullMarked
package io.ringmq.broker.inspect;

import org.jspecify.annotations.NullMarked;
