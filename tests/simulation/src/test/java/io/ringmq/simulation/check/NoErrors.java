package io.ringmq.simulation.check;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.ringmq.broker.message.DamagedMessageException;
import io.ringmq.simulation.Check;
import io.ringmq.simulation.Simulation;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/** No exception escapes a task, nothing but real damage is logged as an error, and no exception that shows a bug is logged at all. */
public final class NoErrors implements Check {
    private static final List<Class<? extends Throwable>> BUGS = List.of(
            ArithmeticException.class,
            AssertionError.class,
            ClassCastException.class,
            ConcurrentModificationException.class,
            IndexOutOfBoundsException.class,
            NoSuchElementException.class,
            NullPointerException.class);

    /** The findings of the latest run on each thread. */
    private static final ThreadLocal<List<Logged>> CURRENT = new ThreadLocal<>();

    static {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new Recorder());
    }

    private final List<Logged> logged = new ArrayList<>();

    private record Logged(String text, boolean reportsDamage) {}

    public NoErrors() {
        CURRENT.set(logged);
    }

    @Override
    public @Nullable String violation(Simulation simulation) {
        List<Throwable> escaped = simulation.cluster.scheduler.escaped;
        boolean hasDamage = simulation.cluster.rings.stream().anyMatch(ring -> ring.packed.mayBeDamaged);
        List<String> errors = logged.stream()
                .filter(line -> !(hasDamage && line.reportsDamage))
                .map(Logged::text)
                .toList();
        return escaped.isEmpty() ? DeliveryChecks.first(errors) : "a task has thrown" + stack(escaped.get(0));
    }

    @Override
    public @Nullable String pending(Simulation simulation) {
        return null;
    }

    /** Returns whether a failure or one of its causes can only come from a bug. */
    public static boolean showsBug(@Nullable Throwable failure) {
        return failure != null
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .anyMatch(cause -> BUGS.stream().anyMatch(bug -> bug.isInstance(cause)));
    }

    private static String stack(@Nullable Throwable failure) {
        if (failure == null) {
            return "";
        }
        StringWriter stack = new StringWriter();
        failure.printStackTrace(new PrintWriter(stack));
        return " " + stack;
    }

    /** Sees every call of a logger, whatever its level. */
    private static final class Recorder extends TurboFilter {
        @Override
        public FilterReply decide(
                @Nullable Marker marker,
                Logger logger,
                Level level,
                @Nullable String format,
                Object @Nullable [] arguments,
                @Nullable Throwable given) {
            List<Logged> logged = CURRENT.get();
            if (logged != null && format != null) {
                Throwable failure = given == null ? MessageFormatter.getThrowableCandidate(arguments) : given;
                if (level.isGreaterOrEqual(Level.ERROR) || showsBug(failure)) {
                    FormattingTuple line = MessageFormatter.arrayFormat(format, arguments);
                    logged.add(new Logged(
                            logger.getName() + " has logged: " + line.getMessage() + stack(failure),
                            failure instanceof DamagedMessageException && !showsBug(failure)));
                }
            }
            return FilterReply.NEUTRAL;
        }
    }
}
