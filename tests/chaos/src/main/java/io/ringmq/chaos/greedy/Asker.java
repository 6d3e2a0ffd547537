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
 * Asks one request at a time, with every right, to find out whether and in which size it is legal. Its connections stay,
 * so that it remains a member of the groups that it joins. For one thread.
 */
final class Asker {
    private static final long ANSWER_TIMEOUT_MS = 30_000;
    private static final long PATIENCE_MS = 60_000;
    private static final long BETWEEN_ATTEMPTS_MS = 50;
    /** So many refusals for lack of room are a bound, and no passing load. */
    private static final int BUSY_ATTEMPTS = 3;

    private static final int REMARK_CHARS = 300;
    private static final Pattern OVERLOADED = Pattern.compile("OVERLOAD|no room for the answer|other long lists");
    /** Bounds that are not answered with SYSTEM_BUSY. */
    private static final Pattern FULL =
            Pattern.compile("delete some|at most \\d+ users|table is full|budget|bound for lists|16 MiB of names");

    private final Lines lines;
    private final Function<Greed.Port, String> addresses;
    private final BiFunction<Greed.Port, Command, Command> signer;
    private final Map<String, Line> connections = new HashMap<>();
    private int opaque;
    private @Nullable Command answer;
    private byte @Nullable [] telling;

    /** @param addresses tells the leader, or the nameserver */
    Asker(Lines lines, Function<Greed.Port, String> addresses, BiFunction<Greed.Port, Command, Command> signer) {
        this.lines = lines;
        this.addresses = addresses;
        this.signer = signer;
    }

    long nowMs() {
        return lines.nowMs();
    }

    String leader() {
        return addresses.apply(Greed.Port.BROKER);
    }

    /** The body with which it answers the questions of servers; null to leave them unanswered. */
    void tell(byte @Nullable [] body) {
        telling = body;
    }

    /**
     * The first answer that serves a request of a generator. Its draw is left at that size.
     *
     * @throws Unserved if there is none
     */
    Command served(Greed greed, Draw draw) {
        long endMs = lines.nowMs() + PATIENCE_MS;
        Command last = null;
        for (int busy = 0; lines.nowMs() < endMs; ) {
            last = ask(greed.port(), greed.request().apply(draw));
            if (last != null && greed.served().test(last)) {
                return last;
            }
            if (last == null || isPassing(last)) {
                lines.turnUntil(BETWEEN_ATTEMPTS_MS, () -> false);
            } else if (!draw.shrink()) {
                if (!isAtBound(last) || ++busy == BUSY_ATTEMPTS) {
                    throw new Unserved(greed.name() + " is answered " + describe(last), isAtBound(last));
                }
                lines.turnUntil(BETWEEN_ATTEMPTS_MS, () -> false);
            }
        }
        throw new Unserved(greed.name() + " is not served in time; last " + describe(last), false);
    }

    /** No leader, an unknown outcome, or what is left of the last bout. */
    private static boolean isPassing(Command refusal) {
        return refusal.code() == ResponseCode.SERVICE_NOT_AVAILABLE
                || OVERLOADED.matcher(String.valueOf(refusal.remark())).find()
                || (refusal.code() == ResponseCode.SYSTEM_ERROR && !isFailure(refusal) && !isAtBound(refusal));
    }

    static boolean isAtBound(Command refusal) {
        return refusal.code() == ResponseCode.SYSTEM_BUSY
                || refusal.code() == ResponseCode.STEP_OVER_BUDGET
                || FULL.matcher(String.valueOf(refusal.remark())).find();
    }

    /** Whether a handler has thrown what it did not mean to. */
    static boolean isFailure(Command answer) {
        return String.valueOf(answer.remark()).startsWith("internal error");
    }

    static String describe(@Nullable Command answer) {
        return brief(answer == null ? "no answer" : answer.code() + " " + answer.remark());
    }

    static String brief(String text) {
        String brief = text.replaceAll("_{4,}", "_");
        return brief.substring(0, Math.min(brief.length(), REMARK_CHARS));
    }

    private @Nullable Command ask(Greed.Port port, Command request) {
        String address = addresses.apply(port);
        Line known = connections.get(address);
        Line line = known != null && known.isOpen()
                ? known
                : lines.open(address, this::heard).orElse(null);
        answer = null;
        if (line != null) {
            connections.put(address, line);
            line.send(signer.apply(port, request).withOpaque(++opaque));
            lines.turnUntil(ANSWER_TIMEOUT_MS, () -> answer != null || !line.isOpen());
        }
        return answer;
    }

    private void heard(Line line, Command command) {
        if (command.isResponse()) {
            answer = command.opaque() == opaque ? command : answer;
        } else if (telling != null && !command.isOneway() && line.hasWrittenAll()) {
            line.send(command.reply(ResponseCode.SUCCESS, null).withBody(telling));
        }
    }
}
