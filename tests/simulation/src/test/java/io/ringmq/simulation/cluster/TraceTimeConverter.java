package io.ringmq.simulation.cluster;

import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/** Gives the lines of the product's log the time that the trace of their run shows. */
public final class TraceTimeConverter extends ClassicConverter {
    private static final ThreadLocal<Trace> CURRENT = new ThreadLocal<>();

    /** Uses a trace for what the calling thread logs from now on. */
    static void use(Trace trace) {
        CURRENT.set(trace);
    }

    @Override
    public String convert(ILoggingEvent event) {
        Trace trace = CURRENT.get();
        return trace == null ? "" : trace.elapsedMs() + " ms  ";
    }
}
