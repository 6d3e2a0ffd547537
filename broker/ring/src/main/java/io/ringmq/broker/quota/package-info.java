/** Limits the messages and bytes per second of users, topics and groups. */
@NullMarked
package io.ringmq.broker.quota;

import org.jspecify.annotations.NullMarked;
