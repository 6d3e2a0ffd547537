package io.ringmq.broker.retention;

import io.ringmq.remoting.body.Holder.Kind;
import java.util.function.IntToLongFunction;

/**
 * Somebody for whom the messages of a topic are kept.
 *
 * @param from gives the first offset that is kept for it, by queue id
 */
record Need(String group, Kind kind, IntToLongFunction from) {}
