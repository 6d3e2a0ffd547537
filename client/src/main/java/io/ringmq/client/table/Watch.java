package io.ringmq.client.table;

import io.ringmq.client.call.Answers;
import io.ringmq.client.internal.Arguments;
import io.ringmq.client.internal.Failures;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.route.TopicNotFoundException;
import io.ringmq.remoting.body.TableBodies;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An image of some keys of a table, and then every change of them, as {@link WatchEvent}s. One thread polls; any may close it.
 *
 * <p>A watch never skips a change in silence. If the ring can not tell the next one, because retention has deleted it or the table
 * was deleted, the watch says {@link WatchEvent.Kind#BEGIN} and takes a new image. While the ring can not be reached, or the table
 * does not exist, it logs that and keeps trying.
 *
 * <p>It fetches one page when the last one is taken, so a slow application costs no memory, here or in the broker.
 */
public final class Watch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);
    private static final long PAUSE_MS = 250;
    private static final Duration LISTENING = Duration.ofMinutes(1);

    private final TableCalls calls;
    private final WatchCursor cursor;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile @Nullable CompletableFuture<Command> asked;
    private volatile boolean hasListener;
    private boolean failing;

    Watch(TableCalls calls, WatchCursor cursor) {
        this.calls = calls;
        this.cursor = cursor;
        calls.closesWithClient(this::close, ended);
    }

    /**
     * Returns the next events as soon as there is one.
     *
     * @param timeout longest wait
     * @return empty if the time is up, or if the watch is closed meanwhile
     * @throws ClientException if a broker refuses, for instance because a right was revoked. The watch stays usable
     * @throws IllegalStateException if the watch is closed, or has a listener
     */
    public List<WatchEvent> poll(Duration timeout) {
        if (ended.isDone() || hasListener) {
            throw new IllegalStateException(hasListener ? "the watch has a listener" : "the watch is closed");
        }
        return next(timeout);
    }

    /** Completed when the watch is closed; fails with the cause if its listener has thrown, or was ended by a refusal. */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /** Ends the watch and a poll that waits. Does not wait for a listener to return. May be called again. */
    @Override
    public void close() {
        ended.complete(null);
        CompletableFuture<Command> running = asked;
        if (running != null) {
            running.cancel(false);
        }
    }

    void listen(Consumer<WatchEvent> listener) {
        hasListener = true;
        Thread thread = new Thread(() -> deliver(listener), "watch-" + cursor.table());
        thread.setDaemon(true);
        thread.start();
    }

    private void deliver(Consumer<WatchEvent> listener) {
        try {
            while (!ended.isDone()) {
                next(LISTENING).stream().takeWhile(event -> !ended.isDone()).forEach(listener);
            }
        } catch (RuntimeException | Error e) {
            if (ended.completeExceptionally(e)) {
                LOG.error("the watch of table {} has ended", cursor.table(), e);
            }
        }
    }

    private List<WatchEvent> next(Duration timeout) {
        long deadlineMs = calls.nowMs() + Arguments.waitMs(timeout);
        List<WatchEvent> events = cursor.take();
        while (events.isEmpty() && advance(deadlineMs)) {
            events = cursor.take();
            if (calls.nowMs() >= deadlineMs) {
                break;
            }
        }
        return events;
    }

    /** Waits for one answer; false if the time is up or the watch is closed. */
    private boolean advance(long deadlineMs) {
        CompletableFuture<Command> running = asked;
        if (running == null) {
            running = calls.watch(cursor.table(), cursor.request(), failing ? PAUSE_MS : 0);
            asked = running;
        }
        if (ended.isDone()) {
            return false;
        }
        try {
            Command answer = running.get(Math.max(0, deadlineMs - calls.nowMs()), TimeUnit.MILLISECONDS);
            asked = null;
            answered(answer);
        } catch (ExecutionException e) {
            asked = null;
            failed(Failures.cause(e.getCause()));
        } catch (TimeoutException | CancellationException e) {
            return false;
        } catch (InterruptedException e) {
            throw Answers.interrupted(e);
        }
        return true;
    }

    private void answered(Command answer) {
        switch (answer.code()) {
            case ResponseCode.SUCCESS -> {
                failing = false;
                cursor.answered(TableBodies.Page.decode(answer.body()));
            }
            case ResponseCode.PULL_OFFSET_MOVED -> cursor.beginAgain(String.valueOf(answer.remark()));
            case ResponseCode.TOPIC_NOT_EXIST -> {
                cursor.beginAgain("table '" + cursor.table() + "' was deleted");
                waits(answer.remark());
            }
            default -> {
                if (!Answers.TRANSIENT.contains(answer.code())) {
                    failing = true;
                    throw TableCalls.refusal("watch table '" + cursor.table() + "'", answer);
                }
                waits(answer.remark());
            }
        }
    }

    private void failed(@Nullable Throwable failure) {
        if (failure instanceof TableCalls.NoTableException refused) {
            failing = true;
            throw refused;
        }
        waits(failure instanceof TopicNotFoundException ? "no ring has it" : String.valueOf(failure));
    }

    private void waits(@Nullable String why) {
        if (!failing && !ended.isDone()) {
            LOG.warn("the watch of table {} gets no changes, and keeps trying: {}", cursor.table(), why);
        }
        failing = true;
    }
}
