package io.ringmq.broker.send;

import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.table.RowLimits;
import io.ringmq.remoting.message.WireMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks the messages of a send to a compacted topic, and moves each to the queue of its key, whichever the producer has named. So
 * the changes of a key keep their order for every reader. The destination is the queue of the first message.
 */
final class KeyRouting {
    private KeyRouting() {}

    /** @throws RefusedException ILLEGAL_MESSAGE if a message can be no row */
    static PriorityRouting.Routed route(Destination asked, List<IncomingMessage> messages) {
        TopicConfig topic = asked.topic().config();
        List<IncomingMessage> moved = new ArrayList<>(messages.size());
        for (IncomingMessage incoming : messages) {
            WireMessage message = incoming.message();
            int queueId = RowLimits.queueOf(RowLimits.keyOf(message.properties()), topic);
            moved.add(queueId == message.queueId() ? incoming : incoming.with(message.withQueueId(queueId)));
        }
        return new PriorityRouting.Routed(
                new Destination(asked.topic(), moved.get(0).message().queueId(), false), moved);
    }
}
