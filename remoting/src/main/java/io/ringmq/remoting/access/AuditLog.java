package io.ringmq.remoting.access;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.ringmq.remoting.access.DeniedException.Reason;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Gate;
import io.ringmq.remoting.transport.TokenBucket;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says who did what, from where, with what outcome, in lines of JSON. Has no bodies and no signatures. Thread-safe. */
public final class AuditLog {
    private static final int MAX_TEXT_CHARS = 300;
    private static final int MAX_DETAIL_CHARS = 8_192;
    private static final Map<Integer, String> REQUEST_NAMES = requestNames();

    /** The header field in which a nameserver's key-value settings come, which may be anything. */
    private static final String FREE_VALUE = "value";

    private final BiConsumer<Trail, String> lines;
    private final Clock clock;
    private final Map<Enum<?>, Refusals> refusals = new LinkedHashMap<>();

    /** Each is kept apart, so that many lines of one kind displace none of another. */
    public enum Trail {
        CHANGES,
        READS,
        REFUSALS
    }

    /** The refusals for one reason. A hundred at once get a line each, then one a second does. */
    private static final class Refusals {
        final TokenBucket budget = new TokenBucket(1, 100);
        final LongAdder all = new LongAdder();
        final AtomicLong suppressed = new AtomicLong();
    }

    /** @param lines takes a line without its end; must not block */
    public AuditLog(BiConsumer<Trail, String> lines, Clock clock) {
        this.lines = lines;
        this.clock = clock;
        Stream.of(Reason.values()).forEach(reason -> refusals.put(reason, new Refusals()));
        Stream.of(Gate.Limit.values()).forEach(limit -> refusals.put(limit, new Refusals()));
    }

    /**
     * A request was served. Traffic has no line, nor has what nodes read for themselves.
     *
     * @param server name of the ring, or what else has served it
     */
    public void served(String server, Caller caller, Command request, Rights.Rule rule, Command answer) {
        boolean isRoutine = rule.effect() == Rights.Effect.READ && caller.user() == null && caller.node() != null;
        if (rule.effect() == Rights.Effect.TRAFFIC || isRoutine) {
            return;
        }
        Map<String, String> line = line(server, caller, nameOf(request));
        line.put("resources", resources(request, rule));
        line.put(
                "fields",
                request.fields().entrySet().stream()
                        .filter(field -> !Caller.isOwnField(field.getKey())
                                && !field.getKey().equals(FREE_VALUE))
                        .map(field -> clipped(field.getKey() + "=" + field.getValue()))
                        .sorted()
                        .collect(Collectors.joining(" ")));
        line.put("outcome", answer.code() == ResponseCode.SUCCESS ? "ok" : "failed");
        line.put("response", Integer.toString(answer.code()));
        line.put("detail", Objects.requireNonNullElse(answer.remark(), ""));
        write(rule.effect() == Rights.Effect.READ ? Trail.READS : Trail.CHANGES, line);
    }

    private static String resources(Command request, Rights.Rule rule) {
        try {
            return rule.needs().of(request).stream().map(Right::resource).collect(Collectors.joining(" "));
        } catch (MalformedBodyException e) {
            return ""; // the answer says it
        }
    }

    /** Something was done that is no request of the protocol. */
    public void event(String server, Caller caller, String action, String subject, String outcome) {
        Map<String, String> line = line(server, caller, action);
        line.put("resources", clipped(subject));
        line.put("outcome", clipped(outcome));
        write(Trail.CHANGES, line);
    }

    /**
     * Something was denied.
     *
     * @param enforced false if it is served all the same
     */
    public void denied(String server, Caller caller, String action, DeniedException denied, boolean enforced) {
        refusal(denied.reason(), () -> {
            Map<String, String> line = line(server, caller, action);
            line.put("outcome", enforced ? "refused" : "tolerated");
            line.put("detail", String.valueOf(denied.getMessage()).strip());
            return line;
        });
    }

    /** A connection was closed at a bound. */
    public void closed(String server, InetAddress client, Gate.Limit limit) {
        refusal(limit, () -> {
            Map<String, String> line =
                    line(server, new Caller(Caller.NOBODY, client.getHostAddress(), null), "connect");
            line.put("outcome", "closed");
            return line;
        });
    }

    /** How much was denied so far, by reason; every reason is there. */
    public Map<String, Long> refusalCounts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        refusals.forEach((reason, counted) -> counts.put(reason.name().toLowerCase(Locale.ROOT), counted.all.sum()));
        return counts;
    }

    private void refusal(Enum<?> reason, Supplier<Map<String, String>> members) {
        Refusals counted = Objects.requireNonNull(refusals.get(reason));
        counted.all.increment();
        if (!counted.budget.tryTake(1, clock.millis())) {
            counted.suppressed.incrementAndGet();
            return;
        }
        Map<String, String> line = members.get();
        long suppressed = counted.suppressed.getAndSet(0);
        line.put("reason", reason.name().toLowerCase(Locale.ROOT));
        line.put("suppressed", suppressed == 0 ? "" : Long.toString(suppressed));
        write(Trail.REFUSALS, line);
    }

    private Map<String, String> line(String server, Caller caller, String action) {
        Map<String, String> line = new LinkedHashMap<>();
        line.put("time", Instant.ofEpochMilli(clock.millis()).toString());
        line.put("server", server);
        line.put("user", clipped(Objects.requireNonNullElse(caller.user(), "(admin key)")));
        line.put("from", caller.address());
        line.put("via", Objects.requireNonNullElse(caller.node(), ""));
        line.put("action", action);
        return line;
    }

    private void write(Trail trail, Map<String, String> members) {
        StringBuilder json = new StringBuilder();
        members.forEach((name, value) -> {
            if (!value.isEmpty()) {
                json.append(json.isEmpty() ? "{\"" : ",\"").append(name).append("\":\"");
                JsonStringEncoder.getInstance().quoteAsString(clipped(value, MAX_DETAIL_CHARS), json);
                json.append('"');
            }
        });
        lines.accept(trail, json.append('}').toString());
    }

    /** What a client wrote, at a length that a line can bear. */
    static String clipped(String text) {
        return clipped(text, MAX_TEXT_CHARS);
    }

    private static String clipped(String text, int maxChars) {
        return text.length() <= maxChars ? text : text.substring(0, maxChars) + "...";
    }

    /** The name of a request's code, or its number. */
    public static String nameOf(Command request) {
        return REQUEST_NAMES.getOrDefault(request.code(), Integer.toString(request.code()));
    }

    private static Map<Integer, String> requestNames() {
        Map<Integer, String> names = new HashMap<>();
        for (Field constant : RequestCode.class.getFields()) {
            try {
                names.put(constant.getInt(null), constant.getName());
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("the constants are public", e);
            }
        }
        return Map.copyOf(names);
    }
}
