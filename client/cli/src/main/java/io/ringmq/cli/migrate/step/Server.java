package io.ringmq.cli.migrate.step;

import io.ringmq.cli.session.CommandException;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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

    private record Sent<K>(K item, Command request, CompletableFuture<Command> answer) {}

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
                sent -> answered.accept(sent.item(), check(sent.request(), await(sent.answer()), accepted)));
    }

    /** As {@link #askEach}, for requests that may fail: only successes are passed on. */
    <K> void tryEach(Iterable<K> items, Function<K, Command> request, BiConsumer<K, Command> answered) {
        each(
                items,
                request,
                sent -> await(sent.answer().handle((answer, failure) -> Optional.ofNullable(answer)))
                        .filter(answer -> answer.code() == ResponseCode.SUCCESS)
                        .ifPresent(answer -> answered.accept(sent.item(), answer)));
    }

    private <K> void each(Iterable<K> items, Function<K, Command> request, Consumer<Sent<K>> taker) {
        Deque<Sent<K>> pending = new ArrayDeque<>();
        Iterator<K> rest = items.iterator();
        while (rest.hasNext() || !pending.isEmpty()) {
            while (rest.hasNext() && pending.size() < window) {
                K item = rest.next();
                Command command = request.apply(item);
                pending.add(new Sent<>(item, command, send(command)));
            }
            taker.accept(pending.remove());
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
                    label + " at " + address + " does not answer: "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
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
