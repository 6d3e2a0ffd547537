package io.ringmq.bench.compare;

import java.util.Map;

/** A side that is a running system. Without load of its own, it pauses and resumes with that system. */
abstract class SystemSide implements Side {
    final SystemUnderTest contestant;

    SystemSide(SystemUnderTest contestant) {
        this.contestant = contestant;
    }

    /** Prepares a running system for a workload. */
    static Side start(SystemUnderTest contestant, Workload workload, LoadPlan plan) {
        return switch (workload) {
            case IDLE -> IdleSide.open(contestant, plan);
            case W6 -> new GapSide(contestant, plan);
            default ->
                workload.isFeature()
                        ? FeatureSide.open(contestant, workload, plan)
                        : LoadSide.open(contestant, workload, plan);
        };
    }

    @Override
    public Map<String, String> labels() {
        return contestant.labels();
    }

    @Override
    public void resume() {
        contestant.system().resume();
    }

    @Override
    public void pause() {
        contestant.system().pause();
    }

    @Override
    public void close() {
        // There is no load to end.
    }
}
