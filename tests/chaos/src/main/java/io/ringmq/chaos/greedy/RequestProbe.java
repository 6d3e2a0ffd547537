package io.ringmq.chaos.greedy;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request at a time, with every right, to find out whether and at which size it is legal. It keeps its
 * connections open, so that it remains a member of the groups that it joins. Not thread-safe.
 */
final class RequestProbe {
    private static final long RESPONSE_TIMEOUT_MS = 30_000;
    private static final long TIMEOUT_MS = 60_000;
    private static final long BETWEEN_ATTEMPTS_MS = 50;
    /** The number of "busy" refusals that indicates a limit rather than transient load. */
    private static final int BUSY_ATTEMPTS = 3;

    private static final int REMARK_CHARS = 300;
    private static final Pattern OVERLOADED =
            Pattern.compile("OVERLOAD|TIMEOUT_CLEAN_QUEUE|no memory for the response|other large lists");
    /** The remarks of limits that do not respond with SYSTEM_BUSY. */
    private static final Pattern FULL =
            Pattern.compile("delete some|at most \\d+ users|table is full|budget|bound for lists|16 MiB of names");

    private final ConnectionPoller lines;
    private final Function<RemotingGenerator.Port, String> addresses;
    private final BiFunction<RemotingGenerator.Port, Command, Command> signer;
    private final Map<String, RawClientConnection> connections = new HashMap<>();
    private int opaque;
    private @Nullable Command lastResponse;
    private byte @Nullable [] responseBody;

    /**
     * @param addresses returns the leader or the nameserver
     */
    RequestProbe(
            ConnectionPoller lines,
            Function<RemotingGenerator.Port, String> addresses,
            BiFunction<RemotingGenerator.Port, Command, Command> signer) {
        this.lines = lines;
        this.addresses = addresses;
        this.signer = signer;
    }

    long nowMs() {
        return lines.nowMs();
    }

    String leader() {
        return addresses.apply(RemotingGenerator.Port.BROKER);
    }

    /** Sets the body of its responses to requests from servers, or null to send no response. */
    void respondWith(byte @Nullable [] body) {
        responseBody = body;
    }

    /**
     * Returns the first successful response to a generator's request, and leaves the context at that size.
     *
     * @throws NotServedException if there is none
     */
    Command probeUntilServed(RemotingGenerator generator, GeneratorContext draw) {
        long endMs = lines.nowMs() + TIMEOUT_MS;
        Command last = null;
        for (int busy = 0; lines.nowMs() < endMs; ) {
            last = call(generator.port(), generator.request().apply(draw));
            if (last != null && generator.served().test(last)) {
                return last;
            }
            if (last == null || isTransient(last)) {
                lines.pollUntil(BETWEEN_ATTEMPTS_MS, () -> false);
            } else if (!draw.shrink()) {
                if (!isAtLimit(last) || ++busy == BUSY_ATTEMPTS) {
                    throw new NotServedException(generator.name() + " is answered " + describe(last), isAtLimit(last));
                }
                lines.pollUntil(BETWEEN_ATTEMPTS_MS, () -> false);
            }
        }
        throw new NotServedException(generator.name() + " is not served in time; last " + describe(last), false);
    }

    /** Returns whether a refusal is transient: no leader, an unknown outcome, or leftover load from the last burst. */
    private static boolean isTransient(Command refusal) {
        return refusal.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                || OVERLOADED.matcher(String.valueOf(refusal.remark())).find()
                || (refusal.code() == ResponseCode.SYSTEM_ERROR && !isFailure(refusal) && !isAtLimit(refusal));
    }

    static boolean isAtLimit(Command refusal) {
        return refusal.code() == ResponseCode.SYSTEM_BUSY
                || refusal.code() == ResponseCode.STEP_OVER_BUDGET
                || FULL.matcher(String.valueOf(refusal.remark())).find();
    }

    /** Returns whether a handler threw an unexpected exception. */
    static boolean isFailure(Command lastResponse) {
        String remark = String.valueOf(lastResponse.remark());
        return remark.startsWith("internal error") || remark.startsWith("the broker failed on this request");
    }

    static String describe(@Nullable Command lastResponse) {
        return brief(lastResponse == null ? "no answer" : lastResponse.code() + " " + lastResponse.remark());
    }

    static String brief(String text) {
        String brief = text.replaceAll("_{4,}", "_");
        return brief.substring(0, Math.min(brief.length(), REMARK_CHARS));
    }

    private @Nullable Command call(RemotingGenerator.Port port, Command request) {
        String address = addresses.apply(port);
        RawClientConnection known = connections.get(address);
        RawClientConnection line = known != null && known.isOpen()
                ? known
                : lines.open(address, this::onResponse).orElse(null);
        lastResponse = null;
        if (line != null) {
            connections.put(address, line);
            line.send(signer.apply(port, request).withOpaque(++opaque));
            lines.pollUntil(RESPONSE_TIMEOUT_MS, () -> lastResponse != null || !line.isOpen());
        }
        return lastResponse;
    }

    private void onResponse(RawClientConnection line, Command command) {
        if (command.isResponse()) {
            lastResponse = command.opaque() == opaque ? command : lastResponse;
        } else if (responseBody != null && !command.isOneway() && line.hasWrittenAll()) {
            line.send(command.reply(ResponseCode.SUCCESS, null).withBody(responseBody));
        }
    }
}
