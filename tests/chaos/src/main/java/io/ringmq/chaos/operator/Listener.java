package io.ringmq.chaos.operator;

import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.PushConsumerBuilder;
import io.ringmq.client.consumer.StartPosition;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A push consumer that joins its group at once, but finishes no message before {@link #catchUp}. */
final class Listener implements AutoCloseable {
    private final Group group;
    private final Site site;
    private final CompletableFuture<Boolean> consumes = new CompletableFuture<>();
    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final PushConsumer consumer;

    Listener(Group group, Site site) {
        this(group, site, StartPosition.EARLIEST);
    }

    /** Connects a broadcasting group and leaves again. With this position, unlike the earliest, the start waits for the rings. */
    static void connectOnce(Group group, Site site) {
        new Listener(group, site, StartPosition.LATEST).close();
    }

    private Listener(Group group, Site site, StartPosition position) {
        this.group = group;
        this.site = site;
        PushConsumerBuilder builder = PushConsumer.builder()
                .nameservers(site.spec().namesrvAddress())
                .group(group.name())
                .subscribe(group.topic(), "*")
                .startAt(position)
                .threads(1)
                .listener(message -> {
                    if (consumes.join()) {
                        received.add(message.text());
                    }
                    return ConsumeOutcome.CONSUMED;
                });
        site.user().ifPresent(builder::credentials);
        consumer = (group.kind() == Group.Kind.BROADCAST ? builder.broadcast() : builder).start();
    }

    /** Lets the consumer run, and waits for some time until it has the group's backlog. */
    void catchUp(Backlogs backlogs) {
        consumes.complete(true);
        List<String> expected = backlogs.of(group).stream().map(Message::id).toList();
        site.holds(Applications.CONSUMER_RUN, () -> received.containsAll(expected));
    }

    Set<String> received() {
        return received;
    }

    @Override
    public void close() {
        consumes.complete(false);
        consumer.close();
    }
}
