package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Event;
import io.ringmq.cluster.process.EventLog;
import io.ringmq.cluster.process.EventProcess;
import io.ringmq.remoting.access.Credentials;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A process with members of many groups. The program's class {@code Members} describes commands and events. Thread-safe. */
final class GroupsProgram implements AutoCloseable {
    private final EventProcess process;
    private final EventLog events;
    private final Credentials user;
    private final Await await;
    private final AtomicInteger commands = new AtomicInteger();

    GroupsProgram(EventProcess process, EventLog events, Credentials user, Await await) {
        this.process = process;
        this.events = events;
        this.user = user;
        this.await = await;
    }

    /** Starts a member without waiting for it. Unless the options differ, it reads the topic with its group's name. */
    void start(String group, String instance, String kind, Object... options) {
        String login = words("user", user.accessKey(), "secret", user.secretKey());
        tell("start" + words("group", group, "instance", instance, "kind", kind, "topic", group) + login
                + words(options));
    }

    /** Shuts a member down properly, without waiting for it. */
    void stop(String group, String instance) {
        tell("stop" + words("group", group, "instance", instance));
    }

    private void tell(String line) {
        commands.incrementAndGet();
        process.tell(line);
    }

    private static String words(Object... namesAndValues) {
        StringBuilder words = new StringBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            words.append("\t--").append(namesAndValues[i]).append('\t').append(namesAndValues[i + 1]);
        }
        return words.toString();
    }

    /** Waits until all commands so far have succeeded. */
    void awaitCommands() {
        process.until(
                "the commands to end",
                GrpcProgram.TIMEOUT,
                await,
                () -> events.of("answer").size() == commands.get());
        List<Event> failed = events.of("answer").stream()
                .filter(answer -> answer.fields().containsKey("error"))
                .toList();
        assertEquals(List.of(), failed);
    }

    void awaitEvent(String kind, String group) {
        process.until(
                group + " to be " + kind,
                GrpcProgram.TIMEOUT,
                await,
                () -> events.of(kind).stream()
                        .anyMatch(event -> event.get("group").equals(group)));
    }

    /** Kills the process as {@code kill -9} does. */
    @Override
    public void close() {
        process.close();
    }
}
