package io.ringmq.remoting.transport;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/** For lines that anybody on the network can cause: twenty at once, then ten a minute, each short. Thread-safe. */
public final class ThrottledLog {
    private static final int MAX_CHARS = 500;

    private final Logger log;
    private final LongSupplier nowMs;
    private final TokenBucket lines = new TokenBucket(10 / 60.0, 20);
    private final AtomicLong suppressed = new AtomicLong();

    public ThrottledLog(Logger log, LongSupplier nowMs) {
        this.log = log;
        this.nowMs = nowMs;
    }

    public void info(String line) {
        write(Level.INFO, line, null);
    }

    public void warn(String line) {
        write(Level.WARN, line, null);
    }

    public void error(String line, Throwable cause) {
        write(Level.ERROR, line, cause);
    }

    private void write(Level level, String line, @Nullable Throwable cause) {
        if (!lines.tryTake(1, nowMs.getAsLong())) {
            suppressed.incrementAndGet();
            return;
        }
        String shown = line.substring(0, Math.min(line.length(), MAX_CHARS)).replaceAll("\\p{Cntrl}", "?");
        long before = suppressed.getAndSet(0);
        log.atLevel(level)
                .setCause(cause)
                .log("{}{}", shown, before == 0 ? "" : " (" + before + " such lines were left out)");
    }
}
