package io.ringmq.broker.retention;

import io.ringmq.remoting.body.Holder.Kind;
import java.util.function.IntToLongFunction;

/**
 * Somebody for whom the messages of a topic are kept.
 *
 * @param from gives the first offset that is kept for it, by queue id
 * @param liteMessages the number of messages that it needs, if that is only some lite topics; otherwise 0
 */
record Need(String group, Kind kind, IntToLongFunction from, long liteMessages) {
    Need(String group, Kind kind, IntToLongFunction from) {
        this(group, kind, from, 0);
    }

    boolean isLite() {
        return liteMessages > 0;
    }
}
