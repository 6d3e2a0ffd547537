package io.ringmq.cli.consume;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Output;
import io.ringmq.cli.terminal.ProgressReporter;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.route.ClientException;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.message.MalformedMessageException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code consume}, which prints the messages from a reader until a stop condition is met. A group's offsets
 * are committed only for messages that have been written to the output.
 */
final class ConsumeLoop {
    private static final int POLL_MESSAGES = 2_048;

    /**
     * A short poll timeout. A filter advances positions without returning messages, so the end of the backlog is
     * detected only between polls.
     */
    private static final Duration BACKLOG_POLL = Duration.ofMillis(20);

    private static final Duration WAITING_POLL = Duration.ofMillis(200);

    /** The time in milliseconds after which a silent queue no longer delays the messages of the other queues. */
    private static final long QUIET_TIMEOUT_MS = 1_000;

    private static final long COMMIT_EVERY_MS = 1_000;

    private final Session session;
    private final Output output;
    private final Reader reader;
    private final StopConditions conditions;
    private final Map<MessageQueue, Long> ends;
    private final BacklogMerger backlog;
    private final Consumer<ReceivedMessage> print;
    private final Map<MessageQueue, Long> committed = new HashMap<>();
    private long printed;
    private long printedAtLastEndCheck = -1;
    private long skipped;
    private long positionSum = -1;
    private long advancedMs;
    private long printedMs;
    private long committedMs;
    private boolean waitingNoticePrinted;

    /**
     * The conditions that end a run.
     *
     * @param count the number of messages to print; null for no limit
     * @param follows whether to continue past the messages that the queues held at the start
     * @param idle the longest time without a message once the backlog is read; null for no limit
     * @param timeout the longest wait for a queue that has messages but delivers none
     * @param commits whether the reader has a group
     */
    record StopConditions(
            @Nullable Long count, boolean follows, @Nullable Duration idle, Duration timeout, boolean commits) {}

    /**
     * Creates a loop.
     *
     * @param ends the end offsets, at the start, of the queues to read
     */
    ConsumeLoop(
            Session session,
            Reader reader,
            StopConditions conditions,
            Map<MessageQueue, Long> ends,
            Consumer<ReceivedMessage> print) {
        this.session = session;
        this.reader = reader;
        this.conditions = conditions;
        this.ends = ends;
        this.print = print;
        output = session.output();
        backlog = new BacklogMerger(ends);
        printedMs = session.clock().millis();
        committedMs = printedMs;
    }

    /** Returns the number of messages printed. */
    long run() {
        try (ProgressReporter progress = output.progress()) {
            while (printReadyMessages()) {
                if (!backlog.unread().isEmpty()) {
                    progress.update(() -> "Reading; " + TerminalText.count(printed, "message") + " so far");
                } else {
                    progress.close();
                }
                poll();
            }
        } catch (ClientException | CliException e) {
            commitAfterFailure(e);
            throw e;
        }
        commit();
        if (skipped > 0) {
            throw new CliException(TerminalText.count(skipped, "message") + " could not be read");
        }
        return printed;
    }

    /** Prints the messages that are ready. Returns false once a stop condition is met. */
    private boolean printReadyMessages() {
        long nowMs = session.clock().millis();
        trackProgress(nowMs);
        boolean waitForOlder = nowMs - advancedMs < QUIET_TIMEOUT_MS;
        while (!reachedCount()) {
            ReceivedMessage message = backlog.next(waitForOlder);
            if (message == null) {
                break;
            }
            print.accept(message);
            printed++;
            printedMs = nowMs;
        }
        output.flush();
        if (nowMs - committedMs >= COMMIT_EVERY_MS) {
            tryCommit();
            committedMs = nowMs;
        }
        // Time spent blocked on the output does not count as time in which the queues were silent.
        long writingMs = session.clock().millis() - nowMs;
        advancedMs += writingMs;
        printedMs += writingMs;
        return !reachedCount() && shouldContinue(nowMs + writingMs);
    }

    private void trackProgress(long nowMs) {
        Set<MessageQueue> finished = backlog.updatePositions(reader::position);
        if (!conditions.follows && !finished.isEmpty()) {
            reader.pause(finished);
        }
        long sum = backlog.unread().stream().mapToLong(reader::position).sum();
        if (sum != positionSum || !finished.isEmpty()) {
            positionSum = sum;
            advancedMs = nowMs;
        }
    }

    private boolean reachedCount() {
        return conditions.count != null && printed >= conditions.count;
    }

    private boolean shouldContinue(long nowMs) {
        if (!backlog.unread().isEmpty()) {
            boolean endless = conditions.follows && conditions.idle == null;
            if (!endless && nowMs - advancedMs > Math.max(QUIET_TIMEOUT_MS, conditions.timeout.toMillis())) {
                MessageQueue silent = backlog.unread().iterator().next();
                throw new CliException("queue " + silent.queueId() + " of " + silent.brokerName()
                        + " has more messages, but has not responded for " + output.format(conditions.timeout)
                        + "; check the ring with 'ringmq admin status', or raise --timeout");
            }
            return true;
        }
        if (conditions.follows && !waitingNoticePrinted && nowMs - printedMs >= QUIET_TIMEOUT_MS) {
            waitingNoticePrinted = true;
            if (session.environment().streams().has(Streams.Kind.ERR_TERMINAL)) {
                output.note("Waiting for messages; Ctrl-C ends.");
            }
        }
        return conditions.follows
                && (conditions.idle == null || nowMs - printedMs < conditions.idle.toMillis() || recheckEndOffsets());
    }

    /**
     * Fetches the current end offsets and extends the backlog to them, because an outage looks the same as an idle
     * topic. Returns false if no message has been printed since the previous call.
     */
    private boolean recheckEndOffsets() {
        if (printedAtLastEndCheck == printed) {
            return false;
        }
        printedAtLastEndCheck = printed;
        Map<MessageQueue, Long> currentEnds = new HashMap<>(reader.endOffsets());
        Set<List<String>> rings = currentEnds.keySet().stream()
                .map(queue -> List.of(queue.topic(), queue.brokerName()))
                .collect(Collectors.toSet());
        for (MessageQueue queue : ends.keySet()) {
            if (!rings.contains(List.of(queue.topic(), queue.brokerName()))) {
                throw new CliException(
                        "the nameservers stopped listing ring " + queue.brokerName() + " for topic " + queue.topic()
                                + ", which may have more messages there; check the ring with 'ringmq admin status'");
            }
        }
        reader.paused().forEach(currentEnds::remove);
        backlog.extend(currentEnds);
        advancedMs = session.clock().millis();
        return true;
    }

    private void poll() {
        if (Thread.currentThread().isInterrupted()) {
            throw new ClientException("interrupted", null);
        }
        List<ReceivedMessage> messages;
        try {
            messages = reader.poll(POLL_MESSAGES, backlog.unread().isEmpty() ? WAITING_POLL : BACKLOG_POLL);
        } catch (ClientException e) {
            if (!(e.getCause() instanceof MalformedMessageException)) {
                throw e;
            }
            skipped++;
            output.note("ringmq: " + e.getMessage());
            return;
        }
        for (ReceivedMessage message : messages) {
            if (conditions.follows || backlog.includes(message)) {
                backlog.add(message);
            }
        }
    }

    /**
     * Commits, and only warns on failure. A ring without a leader does not end the run; only the final commit must
     * succeed.
     */
    private void tryCommit() {
        try {
            commit();
        } catch (ClientException e) {
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
            output.note("ringmq: the offsets are not stored yet: " + e.getMessage());
        }
    }

    /** Commits after a failure or Ctrl-C, because the messages printed before it also count as consumed. */
    private void commitAfterFailure(RuntimeException failure) {
        boolean interrupted = Thread.interrupted();
        try {
            commit();
        } catch (ClientException e) {
            failure.addSuppressed(e);
            output.note("ringmq: the offsets are not stored: " + e.getMessage());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void commit() {
        output.flush();
        if (!conditions.commits) {
            return;
        }
        Map<MessageQueue, Long> changed = new HashMap<>();
        List<MessageQueue> queues = conditions.follows ? reader.queues() : List.copyOf(ends.keySet());
        Set<MessageQueue> others = conditions.follows ? Set.copyOf(reader.paused()) : Set.of();
        for (MessageQueue queue : queues) {
            long read = Math.min(
                    reader.position(queue), conditions.follows ? Long.MAX_VALUE : ends.getOrDefault(queue, 0L));
            Long done = backlog.returnedUpTo(queue, read);
            if (!others.contains(queue) && !done.equals(committed.get(queue))) {
                changed.put(queue, done);
            }
        }
        if (!changed.isEmpty()) {
            reader.commit(changed);
            committed.putAll(changed);
        }
    }
}
