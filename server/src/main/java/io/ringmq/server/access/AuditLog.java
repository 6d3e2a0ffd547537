package io.ringmq.server.access;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Gate;
import io.ringmq.remoting.transport.TokenBucket;
import io.ringmq.server.access.DeniedException.Reason;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Says who did what, from where, with what outcome, in lines of JSON. Has no bodies and no signatures. Thread-safe. */
public final class AuditLog {
    private static final int MAX_TEXT_CHARS = 300;

    /** Of each part of a change's line: room for the longest list of topics or groups that a request may have. */
    private static final int MAX_CHANGE_CHARS = 1 << 18;

    /** Beyond it the allowance is forgotten that was used longest ago. */
    private static final int MAX_SOURCES = 4_096;

    private static final String FAILED = "failed";
    private static final Map<Integer, String> REQUEST_NAMES = requestNames();

    private final BiConsumer<Trail, String> lines;
    private final Clock clock;
    private final Map<Enum<?>, LongAdder> refusals = new LinkedHashMap<>();
    private final Map<Source, Allowance> allowances = new LinkedHashMap<>(16, 0.75f, true);

    /** Each is kept apart, so that many lines of one kind displace none of another. */
    public enum Trail {
        CHANGES,
        READS,
        REFUSALS
    }

    /** Lines of one kind by one user, or by all strangers, so that nobody's flood hides the lines of another. */
    private record Source(
            Trail trail, String kind, @Nullable String user) {}

    /** A hundred lines at once, then one a second. */
    private static final class Allowance {
        final TokenBucket lines = new TokenBucket(1, 100);
        final AtomicLong suppressed = new AtomicLong();
    }

    /** @param lines takes a line without its end; must not block */
    public AuditLog(BiConsumer<Trail, String> lines, Clock clock) {
        this.lines = lines;
        this.clock = clock;
        Stream.of(Reason.values()).forEach(reason -> refusals.put(reason, new LongAdder()));
        Stream.of(Gate.Limit.values()).forEach(limit -> refusals.put(limit, new LongAdder()));
    }

    /**
     * A request was served. Traffic has no line, nor has what nodes read for themselves. A change that failed is a refusal.
     *
     * @param server name of the ring, or what else has served it
     */
    public void served(String server, Caller caller, Command request, Rights.Rule rule, Command answer) {
        boolean isRoutine = rule.effect() == Rights.Effect.READ && caller.user() == null && caller.node() != null;
        if (rule.effect() == Rights.Effect.TRAFFIC || isRoutine) {
            return;
        }
        boolean isDone = answer.code() == ResponseCode.SUCCESS;
        Supplier<Map<String, String>> members = () -> {
            Map<String, String> line = line(server, caller, nameOf(request));
            boolean isWhole = isDone && rule.effect() == Rights.Effect.CHANGE && !isPassedToClient(request);
            int maxChars = isWhole ? MAX_CHANGE_CHARS : MAX_TEXT_CHARS;
            line.put("resources", clipped(AuditedRequest.resources(request, rule), maxChars));
            line.put("fields", AuditedRequest.fields(request, isWhole));
            line.put("outcome", isDone ? "ok" : "failed");
            line.put("response", Integer.toString(answer.code()));
            line.put("detail", clipped(Objects.requireNonNullElse(answer.remark(), ""), maxChars));
            return line;
        };
        Trail trail = rule.effect() == Rights.Effect.READ ? Trail.READS : isDone ? Trail.CHANGES : Trail.REFUSALS;
        if (isDone && !isPassedToClient(request)) {
            write(trail, members.get());
        } else {
            throttled(trail, isDone ? nameOf(request) : FAILED, caller, members);
        }
    }

    /** It changes nothing here, any consumer may make it, and a client words the answer. */
    private static boolean isPassedToClient(Command request) {
        return request.code() == RequestCode.CONSUME_MESSAGE_DIRECTLY;
    }

    /** Something was changed, and not by a request that has a line of its own. */
    public void event(String server, Caller caller, String action, String subject, String outcome) {
        write(Trail.CHANGES, line(server, caller, action, subject, outcome));
    }

    /** As {@link #event}, for what a user can do without end, such as logging in. */
    public void repeatable(String server, Caller caller, String action, String subject, String outcome) {
        throttled(Trail.CHANGES, action, caller, () -> line(server, caller, action, subject, outcome));
    }

    /** What would have been an {@link #event} was not done. */
    public void failed(String server, Caller caller, String action, String subject, String why) {
        throttled(Trail.REFUSALS, FAILED, caller, () -> {
            Map<String, String> line = line(server, caller, action, subject, FAILED);
            line.put("detail", clipped(why));
            return line;
        });
    }

    /**
     * Something was denied.
     *
     * @param enforced false if it is served all the same
     */
    public void denied(String server, Caller caller, String action, DeniedException denied, boolean enforced) {
        refusal(denied.reason(), caller, () -> {
            Map<String, String> line = line(server, caller, action);
            line.put("outcome", enforced ? "refused" : "tolerated");
            line.put("detail", clipped(String.valueOf(denied.getMessage()).strip(), 2 * MAX_TEXT_CHARS));
            return line;
        });
    }

    /** A connection was closed at a bound. */
    public void closed(String server, InetAddress client, Gate.Limit limit) {
        Caller stranger = new Caller(Caller.NOBODY, client.getHostAddress(), null);
        refusal(limit, stranger, () -> {
            Map<String, String> line = line(server, stranger, "connect");
            line.put("outcome", "closed");
            return line;
        });
    }

    /** How much was denied so far, by reason; every reason is there. */
    public Map<String, Long> refusalCounts() {
        Map<String, Long> counts = new LinkedHashMap<>();
        refusals.forEach((reason, counted) -> counts.put(reason.name().toLowerCase(Locale.ROOT), counted.sum()));
        return counts;
    }

    private void refusal(Enum<?> reason, Caller caller, Supplier<Map<String, String>> members) {
        Objects.requireNonNull(refusals.get(reason)).increment();
        throttled(Trail.REFUSALS, reason.name().toLowerCase(Locale.ROOT), caller, members);
    }

    private void throttled(Trail trail, String kind, Caller caller, Supplier<Map<String, String>> members) {
        Allowance allowance = allowance(new Source(trail, kind, caller.user()));
        if (!allowance.lines.tryTake(1, clock.millis())) {
            allowance.suppressed.incrementAndGet();
            return;
        }
        Map<String, String> line = members.get();
        long suppressed = allowance.suppressed.getAndSet(0);
        line.put("reason", trail == Trail.REFUSALS ? kind : "");
        line.put("suppressed", suppressed == 0 ? "" : Long.toString(suppressed));
        write(trail, line);
    }

    private synchronized Allowance allowance(Source source) {
        Allowance allowance = allowances.computeIfAbsent(source, any -> new Allowance());
        if (allowances.size() > MAX_SOURCES) {
            allowances.remove(allowances.keySet().iterator().next());
        }
        return allowance;
    }

    private Map<String, String> line(String server, Caller caller, String action, String subject, String outcome) {
        Map<String, String> line = line(server, caller, action);
        line.put("resources", clipped(subject));
        line.put("outcome", clipped(outcome));
        return line;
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
                JsonStringEncoder.getInstance().quoteAsString(clipped(value, MAX_CHANGE_CHARS), json);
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
        String name = REQUEST_NAMES.get(request.code());
        return name == null ? Integer.toString(request.code()) : name;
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
