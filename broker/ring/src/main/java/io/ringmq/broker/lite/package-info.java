/** Lite topics: their index in the parent topic, the subscriptions of clients, and the progress of groups in each. */
@NullMarked
package io.ringmq.broker.lite;

import org.jspecify.annotations.NullMarked;
