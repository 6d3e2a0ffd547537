package io.ringmq.broker.offset;

import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.state.ApplyResult;
import java.util.List;

/** Runs {@code task} if the proposal is applied, and {@code otherwise} in any other case. */
record Settled(Runnable task, Runnable otherwise) implements Outcome<List<ApplyResult>> {
    @Override
    public void done(List<ApplyResult> results) {
        task.run();
    }

    @Override
    public void refused(Refusal refusal) {
        otherwise.run();
    }

    @Override
    public void unknown(String why) {
        otherwise.run();
    }
}
