package io.ringmq.broker.main;

import io.ringmq.broker.budget.Budgets;
import io.ringmq.remoting.transport.MemoryPlan;
import io.ringmq.remoting.transport.ProcessLimits;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Puts a node's {@link MemoryPlan} into effect. Thread-safe. */
final class NodeMemory {
    private static final Logger LOG = LoggerFactory.getLogger(NodeMemory.class);

    private final MemoryPlan plan;
    private final ProcessLimits limits;

    NodeMemory(MemoryPlan plan) {
        this.plan = plan;
        limits = new ProcessLimits(plan);
    }

    /** Returns the limits that all ports of the node share. */
    ProcessLimits limits() {
        return limits;
    }

    /** Logs the sums of the plan, with a warning if settings make them too large. */
    void log() {
        long directBytes = MemoryPlan.maxDirectBytes();
        LOG.info(
                "the memory limits add up to {} of {} MiB of heap, and to {} of {} MiB of direct memory",
                plan.plannedHeapBytes() >> 20,
                plan.heapBytes() >> 20,
                plan.plannedDirectBytes(directBytes) >> 20,
                directBytes >> 20);
        shortage(plan, directBytes, MemoryPlan::xmxBytes).ifPresent(advice -> {
            // A small heap with the default settings is a normal way to run a node under light load.
            boolean isSet = hasGivenLimits(plan) || plan.heapBytes() >= MemoryPlan.smallestHeapBytes(plan.rings());
            LOG.atLevel(isSet ? Level.WARN : Level.INFO)
                    .log(
                            "the node may run out of memory if clients reach all limits at once, since it needs a reserve beyond them; {}",
                            advice);
        });
    }

    /**
     * Returns what to change if the plan does not fit.
     *
     * @param xmxBytes the value of -Xmx, which exceeds the plan's heap if the collector keeps a survivor space empty
     */
    static Optional<String> shortage(MemoryPlan plan, long directBytes, LongSupplier xmxBytes) {
        if (plan.fitsHeap()) {
            return plan.fitsDirect(directBytes) ? Optional.empty() : Optional.of("raise -XX:MaxDirectMemorySize");
        }
        double overhead = (double) xmxBytes.getAsLong() / plan.heapBytes();
        long xmxMib = (long) Math.ceil(overhead * (plan.sufficientHeapBytes() >> 20));
        return Optional.of((hasGivenLimits(plan) ? "lower maxRequestBytesInFlight or maxPendingBytes, or " : "")
                + "give it a heap of at least " + xmxMib + " MiB (-Xmx)");
    }

    private static boolean hasGivenLimits(MemoryPlan plan) {
        return plan.givenRequestBytes().isPresent() || plan.givenPendingBytes().isPresent();
    }

    /**
     * Lends connections the heap that the budgets do not use, and takes it back as the budgets fill. It changes nothing
     * while a ring is closed, because the use of that ring's budgets is unknown.
     */
    void resizeConnections(Stream<Budgets> rings) {
        LongSummaryStatistics unused = rings.mapToLong(Budgets::unusedHeapBytes).summaryStatistics();
        if (unused.getCount() < plan.rings()) {
            return;
        }
        long unusedBytes = Math.max(0, unused.getSum());
        int closed = limits.resizeConnections(plan.connectionBytes(unusedBytes));
        if (closed > 0) {
            LOG.warn("closed the {} newest connections, because the budgets need their memory; raise -Xmx", closed);
        }
    }
}
