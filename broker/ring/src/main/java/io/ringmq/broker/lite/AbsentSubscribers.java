package io.ringmq.broker.lite;

import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.lite.LiteCommand.Action;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.lite.LiteCommand.Subscribe;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.store.record.ProposedRecord;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Drops the subscriptions of clients that have left without notice. A client that returns gets them back with its next
 * complete set, and the progress of its group stays. Only one thread at a time may use it.
 */
final class AbsentSubscribers implements DeadlineScheduler.Source {
    /** How long one leader must have heard nothing of a client. */
    static final long ABSENCE_MS = 180_000;

    private final LiteView lite;
    private final ConsumerGroups consumers;
    private final Clock clock;
    private final LongSupplier uptimeMs;

    AbsentSubscribers(LiteView lite, ConsumerGroups consumers, Clock clock, LongSupplier uptimeMs) {
        this.lite = lite;
        this.consumers = consumers;
        this.clock = clock;
        this.uptimeMs = uptimeMs;
    }

    private Stream<Subscriber> subscribers() {
        return lite.groups().stream().flatMap(group -> group.byNumber.values().stream());
    }

    /** Gives every client the full time, because this node has not seen their requests as a follower. Thread-safe. */
    void leaderStarted() {
        subscribers().forEach(subscriber -> subscriber.seen(Subscriber.UNSEEN));
    }

    @Override
    public long earliestMs() {
        return lite.parents().isEmpty() ? Long.MAX_VALUE : clock.millis() + LiteSweep.PERIOD_MS;
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        long monotonicMs = uptimeMs.getAsLong();
        List<ProposedRecord> records = new ArrayList<>();
        int names = 0;
        for (Subscriber subscriber : subscribers().toList()) {
            LiteGroup group = subscriber.group();
            if (subscriber.seenMs == Subscriber.UNSEEN
                    || consumers.members(group.name()).containsKey(subscriber.clientId())) {
                subscriber.seen(monotonicMs);
            } else if (monotonicMs - subscriber.seenMs >= ABSENCE_MS && names < SubscriptionOperation.MAX_NAMES) {
                List<String> some = List.copyOf(lite.subscriptions(subscriber, SubscriptionOperation.MAX_NAMES)
                        .keySet());
                names += some.size();
                records.add(new Subscribe(
                                group.parent().id(),
                                group.name(),
                                subscriber.clientId(),
                                Action.DROP,
                                Start.PROGRESS,
                                nowMs,
                                some)
                        .toRecord());
            }
        }
        return new DeadlineScheduler.Round(records, results -> {});
    }
}
