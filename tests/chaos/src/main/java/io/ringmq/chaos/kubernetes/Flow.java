package io.ringmq.chaos.kubernetes;

import io.ringmq.cluster.ledger.Ledger;
import io.ringmq.cluster.process.Event;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The messages of one producer and one consumer.
 *
 * @param delivered compares the acknowledgements with what the consumer has received
 * @param stored compares them with a later read of the topic, which also notices a message that was lost after its delivery
 */
record Flow(String name, String topic, Ledger delivered, Ledger stored) implements Consumer<Event> {
    Flow(String name, String topic) {
        this(name, topic, new Ledger(), new Ledger());
    }

    @Override
    public void accept(Event event) {
        delivered.accept(event);
        if (event.is("acked")) {
            stored.accept(event);
        }
    }

    /** Returns whether every sender has succeeded after a time, and the consumer has all earlier messages. */
    boolean hasPassed(long timeMs) {
        return delivered.allAckedAfter(timeMs) && delivered.missing(timeMs).isEmpty();
    }

    /** Returns the messages that were acknowledged up to a time and are not among these lines, each a topic and an id. */
    List<String> lost(List<String> lines, long timeMs) {
        stored.forgetConsumed();
        lines.stream()
                .filter(line -> line.startsWith(topic + " "))
                .forEach(line -> stored.accept(new Event("read", timeMs, Map.of("id", line.split(" ", -1)[1]))));
        return stored.missing(timeMs);
    }
}
