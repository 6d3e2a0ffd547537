package io.ringmq.cli.migrate.step;

import io.ringmq.cli.session.CommandException;
import io.ringmq.client.internal.Failures;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Requests to one address. They fail with an {@link UnavailableException} if that may pass, else with a {@link CommandException}.
 *
 * @param label such as "ring ring-0"
 * @param credentialsOption the option that names the user for it
 * @param window the most requests that wait for an answer
 */
record Server(String label, String address, Network network, String credentialsOption, int window) {
    private static final Set<Integer> PASSING =
            Set.of(ResponseCode.SYSTEM_ERROR, ResponseCode.SYSTEM_BUSY, ResponseCode.SERVICE_NOT_AVAILABLE);

    CompletableFuture<Command> send(Command request) {
        return network.invoke(address, request);
    }

    /** @param accepted response codes besides success that are no failure */
    Command ask(Command request, int... accepted) {
        return check(request, await(send(request)), accepted);
    }

    /** Sends a request for each item, many at a time, and passes on the answers in the items' order. */
    <K> void askEach(
            Iterable<K> items, Function<K, Command> request, BiConsumer<K, Command> answered, int... accepted) {
        each(
                items,
                request,
                (item, answer) -> answered.accept(item, check(request.apply(item), await(answer), accepted)));
    }

    /** As {@link #askEach}, for requests that may fail: only successes are passed on. */
    <K> void tryEach(Iterable<K> items, Function<K, Command> request, BiConsumer<K, Command> answered) {
        each(
                items,
                request,
                (item, pending) -> await(pending.handle((answer, failure) -> Optional.ofNullable(answer)))
                        .filter(answer -> answer.code() == ResponseCode.SUCCESS)
                        .ifPresent(answer -> answered.accept(item, answer)));
    }

    private <K> void each(
            Iterable<K> items, Function<K, Command> request, BiConsumer<K, CompletableFuture<Command>> taker) {
        Deque<Map.Entry<K, CompletableFuture<Command>>> pending = new ArrayDeque<>();
        Iterator<K> rest = items.iterator();
        while (rest.hasNext() || !pending.isEmpty()) {
            while (rest.hasNext() && pending.size() < window) {
                K item = rest.next();
                pending.add(Map.entry(item, send(request.apply(item))));
            }
            Map.Entry<K, CompletableFuture<Command>> oldest = pending.remove();
            taker.accept(oldest.getKey(), oldest.getValue());
        }
    }

    <T> T await(Future<T> answer) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException("interrupted", e);
        } catch (ExecutionException e) {
            throw new UnavailableException(
                    Failures.withReason(label + " at " + address + " does not answer", e.getCause()), e);
        }
    }

    Command check(Command request, Command answer, int... accepted) {
        int code = answer.code();
        if (code == ResponseCode.SUCCESS || IntStream.of(accepted).anyMatch(one -> one == code)) {
            return answer;
        }
        String remark = Objects.requireNonNullElse(answer.remark(), "response code " + code)
                .strip();
        String text = label + " refuses request " + request.code() + ": " + remark;
        // RocketMQ 4 has no code for it, and names its exception.
        if (code == ResponseCode.NO_PERMISSION || remark.contains("AclException")) {
            throw new CommandException(text + "; if it lacks a user or a right, name an administrator with "
                    + credentialsOption + " FILE");
        }
        throw PASSING.contains(code) ? new UnavailableException(text, null) : new CommandException(text);
    }
}
