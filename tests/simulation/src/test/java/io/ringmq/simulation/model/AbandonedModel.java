package io.ringmq.simulation.model;

import static io.ringmq.simulation.model.TransactionModel.ALL_CHECKS_MS;
import static io.ringmq.simulation.model.TransactionModel.SET_ASIDE;

import java.util.List;
import java.util.Optional;

/** A transaction that its producer does not decide until an operator resumes it: "Transactions" in docs/guarantees.md. */
public final class AbandonedModel implements Model {

    private final String topic;
    private final String text;
    private final long sentMs;
    private final QueueModel queues;
    private final ClockModel clocks;
    private final RetentionModel retention;
    private boolean decided;

    public AbandonedModel(
            String topic, String text, long sentMs, QueueModel queues, ClockModel clocks, RetentionModel retention) {
        this.topic = topic;
        this.text = text;
        this.sentMs = sentMs;
        this.queues = queues;
        this.clocks = clocks;
        this.retention = retention;
    }

    /** Returns the message in {@link TransactionModel#SET_ASIDE} if it waits for an operator. From then on the checker commits it. */
    public Optional<QueueModel.Stored> toResume() {
        Optional<QueueModel.Stored> found =
                queues.copies(SET_ASIDE, text).stream().findFirst();
        decided |= found.isPresent();
        return found.filter(any -> queues.copies(topic, text).isEmpty());
    }

    public boolean isDecided() {
        return decided;
    }

    @Override
    public Optional<String> violation() {
        List<QueueModel.Stored> setAside = queues.copies(SET_ASIDE, text);
        List<QueueModel.Stored> committed = queues.copies(topic, text);
        if (setAside.size() > 1 || committed.size() > (decided ? 1 : 0)) {
            return Optional.of(text + " was set aside as " + setAside + ", and has appeared as " + committed);
        }
        return setAside.stream()
                .filter(copy -> clocks.isEarly(copy.queue().ring(), sentMs, ALL_CHECKS_MS, copy.seenMs()))
                .findFirst()
                .map(copy -> copy + " was set aside before its last check");
    }

    @Override
    public Optional<String> pending() {
        return queues.copies(topic, text).isEmpty() && !retention.isLostFor("nobody", text)
                ? Optional.of(text + (decided ? " was resumed, but has not appeared" : " has not been set aside"))
                : Optional.empty();
    }
}
