package io.ringmq.console.api;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.RowProperties;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.Utf8;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.value.Counts;
import io.ringmq.server.value.Durations;
import io.ringmq.server.value.Instants;
import io.ringmq.server.value.NestedJson;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request, taken from its query string or JSON body. For an invalid value, every method throws an
 * error that names the parameter.
 */
final class Parameters {
    private static final int MAX_TEXT = 4_096;
    private static final byte[] NO_JSON = {};
    private static final Pattern JSON_TYPE = Pattern.compile("(?i)application/json\\s*(;.*)?");
    private static final Pattern DIGITS = Pattern.compile("-?\\d{1,19}");
    private static final List<String> UNAUDITED =
            List.of("secret", "body", "properties", "text", "base64", Preconditions.PARAMETER);

    private final Map<?, ?> values;

    /** The JSON of the values if they are a request's whole body, and otherwise empty. */
    private final byte[] json;

    private final long nowMs;

    private Parameters(Map<?, ?> values, List<String> known, byte[] json, long nowMs) {
        this.values = values;
        this.json = json;
        this.nowMs = nowMs;
        for (Object name : values.keySet()) {
            if (!known.contains(String.valueOf(name))) {
                throw ApiException.badParameter(String.valueOf(name), "is unknown; known are " + known);
            }
        }
    }

    static Parameters ofQuery(Map<String, String> query, List<String> known, long nowMs) {
        return new Parameters(query, known, NO_JSON, nowMs);
    }

    static Parameters of(HttpRequest request, List<String> known, long nowMs) {
        if (!request.method().equals("POST")) {
            return ofQuery(request.query(), known, nowMs);
        }
        // Forms cannot send this content type, and cross-origin scripts can only do so after a preflight, which is
        // never granted.
        if (!JSON_TYPE.matcher(String.valueOf(request.header("Content-Type"))).matches()) {
            throw new ApiException(415, Phrase.NOT_JSON.with());
        }
        if (!request.query().isEmpty()) {
            throw ApiException.badParameter(request.query().keySet().iterator().next(), "belongs into the body");
        }
        try {
            return new Parameters(
                    RecordJson.decode(ByteBuffer.wrap(request.body()), Map.class, String.class, Object.class),
                    known,
                    request.body(),
                    nowMs);
        } catch (IllegalArgumentException e) {
            throw ApiException.badParameter(
                    "body",
                    "the request as a whole must be one JSON object in UTF-8, with each member once" + positionOf(e));
        }
    }

    /** Returns where the parser has stopped. Its message could repeat a secret. */
    private static String positionOf(IllegalArgumentException failure) {
        JsonLocation at = failure.getCause() instanceof JsonProcessingException parser ? parser.getLocation() : null;
        return at == null ? "" : "; see line " + at.getLineNr() + ", column " + Math.max(1, at.getColumnNr());
    }

    boolean has(String name) {
        return values.get(name) != null && !"".equals(values.get(name));
    }

    /** Returns whether the parameter is present, even if it is null or empty. */
    boolean isPresent(String name) {
        return values.containsKey(name);
    }

    /** Returns a string with arbitrary characters. Errors never echo the value. */
    String secret(String name) {
        Object value = values.get(name);
        if (value == null || !has(name)) {
            throw ApiException.badParameter(name, "is missing");
        }
        if (value instanceof Map || value instanceof List || value.toString().length() > MAX_TEXT) {
            throw ApiException.badParameter(name, "must be one value of at most " + MAX_TEXT + " characters");
        }
        return wellFormed(name, value.toString());
    }

    private static String wellFormed(String name, String text) {
        if (!Utf8.afterRoundTrip(text).equals(text)) {
            throw ApiException.badParameter(name, "has half a surrogate pair, which UTF-8 cannot hold");
        }
        return text;
    }

    String text(String name) {
        String text = secret(name);
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw ApiException.badParameter(name, "has a control character");
        }
        return text;
    }

    String text(String name, String defaultValue) {
        return has(name) ? text(name) : defaultValue;
    }

    /** Returns a non-empty string of any length and with any characters. */
    String content(String name) {
        if (values.get(name) instanceof String text && !text.isEmpty()) {
            return wellFormed(name, text);
        }
        throw ApiException.badParameter(name, "must be a text that is not empty");
    }

    /** Returns a string like {@link #content}, or a JSON object or array as it was written. */
    String contentOrJson(String name) {
        if (values.get(name) instanceof String) {
            return content(name);
        }
        try {
            NestedJson nested =
                    NestedJson.find(new String(json, StandardCharsets.UTF_8).replaceFirst("^\uFEFF", ""), name);
            return nested == null ? content(name) : nested.text();
        } catch (IOException e) {
            throw ApiException.badParameter(name, "must be a text, or JSON in UTF-8");
        }
    }

    /** Returns a string like {@link #content}, except that it may be empty. */
    String wellFormedText(String name) {
        if (!(values.get(name) instanceof String text)) {
            throw ApiException.badParameter(name, "must be a text");
        }
        return wellFormed(name, text);
    }

    /** Returns a parameter that is a table key. */
    String key(String name) {
        if (!has(name)) {
            throw ApiException.badParameter(name, "is missing");
        }
        String key = wellFormedText(name);
        if (key.getBytes(StandardCharsets.UTF_8).length > RowProperties.MAX_KEY_BYTES) {
            throw ApiException.badParameter(
                    name, "must have at most " + RowProperties.MAX_KEY_BYTES + " bytes in UTF-8");
        }
        if (key.indexOf(MessageProperties.NAME_VALUE_SEPARATOR) >= 0
                || key.indexOf(MessageProperties.ENTRY_SEPARATOR) >= 0) {
            throw ApiException.badParameter(name, "has U+0001 or U+0002, which no key can have");
        }
        return key;
    }

    String keyOrEmpty(String name) {
        return has(name) ? key(name) : "";
    }

    /**
     * Returns the result of a rule for a string.
     *
     * @param rule throws IllegalArgumentException if the value is invalid
     */
    <T> T converted(String name, Function<String, T> rule) {
        try {
            return rule.apply(text(name));
        } catch (IllegalArgumentException e) {
            throw ApiException.badParameter(name, String.valueOf(e.getMessage()));
        }
    }

    String topic(String name) {
        return valid(name, TopicNames.reasonInvalid(text(name)));
    }

    String group(String name) {
        return valid(name, GroupNames.reasonInvalid(text(name)));
    }

    private String valid(String name, @Nullable String invalidReason) {
        if (invalidReason != null) {
            throw ApiException.badParameter(name, invalidReason);
        }
        return text(name);
    }

    /** Returns a number that is written in digits alone, such as an offset or a version. */
    long number(String name, long min, long max) {
        String text = text(name);
        if (DIGITS.matcher(text).matches() && new BigInteger(text).bitLength() < Long.SIZE) {
            long number = Long.parseLong(text);
            if (number >= min && number <= max) {
                return number;
            }
        }
        throw ApiException.badParameter(name, "must be a whole number from " + min + " to " + max);
    }

    int integer(String name, int min, int max, int defaultValue) {
        return has(name) ? count(name, min, max) : defaultValue;
    }

    @Nullable
    Integer optionalInteger(String name, int min, int max) {
        return has(name) ? count(name, min, max) : null;
    }

    private int count(String name, int min, int max) {
        long count = converted(name, Counts::parse);
        if (count < min || count > max) {
            throw ApiException.badParameter(name, "must be a whole number from " + min + " to " + max);
        }
        return (int) count;
    }

    /** Returns a duration in the given unit, which also applies to a number without a unit. */
    long duration(String name, TimeUnit unit, long min, long max) {
        long duration = converted(name, text -> Durations.parse(text, unit));
        if (duration < min || duration > max) {
            throw ApiException.badParameter(
                    name,
                    "must be from " + min + " to " + max + " " + unit.name().toLowerCase(Locale.ROOT));
        }
        return duration;
    }

    int seconds(String name, int max, int defaultValue) {
        return has(name) ? (int) duration(name, TimeUnit.SECONDS, 0, max) : defaultValue;
    }

    /** Returns a time in epoch milliseconds, which is also what any number stands for. */
    long time(String name) {
        if (text(name).matches("-?\\d+")) {
            return number(name, 0, Long.MAX_VALUE);
        }
        Instant time = converted(name, text -> Instants.parseZoned(text, Instant.ofEpochMilli(nowMs)));
        if (time.isBefore(Instant.EPOCH) || time.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE))) {
            throw ApiException.badParameter(name, "is before 1970, or too far in the future");
        }
        return time.toEpochMilli();
    }

    long time(String name, long defaultValue) {
        return has(name) ? time(name) : defaultValue;
    }

    /** Returns the milliseconds from now until a time, which are at least 1. */
    long msUntil(String name, long maxMs) {
        return Math.clamp(time(name) - nowMs, 1, maxMs);
    }

    /** Returns a digest of a request's whole body. */
    String digest() {
        return Preconditions.digest(json);
    }

    int limit() {
        return integer("limit", 1, Queries.MAX_ITEMS, 50);
    }

    /** Returns one of the allowed words, or the first of them by default. */
    String choice(String name, String... words) {
        return has(name) ? oneOf(name, words) : words[0];
    }

    String oneOf(String name, String... words) {
        String word = text(name);
        if (!List.of(words).contains(word)) {
            throw ApiException.badParameter(name, "must be one of " + List.of(words));
        }
        return word;
    }

    boolean flag(String name) {
        return choice(name, "false", "true").equals("true");
    }

    boolean flag(String name, boolean defaultValue) {
        return has(name) ? flag(name) : defaultValue;
    }

    @Nullable
    Boolean optionalFlag(String name) {
        return has(name) ? flag(name) : null;
    }

    List<String> texts(String name) {
        return list(name).stream().map(item -> textOf(name, item)).toList();
    }

    /** Returns strings like {@link #texts}, but allows a missing or empty array. */
    List<String> optionalTexts(String name) {
        return has(name) && !List.of().equals(values.get(name)) ? texts(name) : List.of();
    }

    /** Returns a JSON object of strings as a map, which is empty if the parameter is missing. */
    Map<String, String> pairs(String name) {
        Map<String, String> pairs = new LinkedHashMap<>();
        if (values.get(name) instanceof Map<?, ?> object) {
            object.forEach((key, value) -> pairs.put(textOf(name, key), textOf(name + "." + key, value)));
        } else if (has(name)) {
            throw ApiException.badParameter(name, "must be an object of texts");
        }
        return pairs;
    }

    private String textOf(String name, @Nullable Object value) {
        return new Parameters(Collections.singletonMap(name, value), List.of(name), NO_JSON, nowMs).text(name);
    }

    List<Parameters> objects(String name, String... known) {
        return list(name).stream()
                .map(item -> {
                    if (item instanceof Map<?, ?> object) {
                        return new Parameters(object, List.of(known), NO_JSON, nowMs);
                    }
                    throw ApiException.badParameter(name, "must hold objects with " + List.of(known));
                })
                .toList();
    }

    private List<?> list(String name) {
        if (values.get(name) instanceof List<?> list && !list.isEmpty() && list.size() <= Queries.MAX_ITEMS) {
            return list;
        }
        throw ApiException.badParameter(name, "must be an array of 1 to " + Queries.MAX_ITEMS + " items");
    }

    /** Returns the parameters as JSON for the audit log, without secrets, message contents and table values. */
    @Override
    public String toString() {
        Map<Object, Object> shown = new LinkedHashMap<>(values);
        UNAUDITED.forEach(name -> shown.replace(name, "..."));
        return new String(RecordJson.encode(shown), StandardCharsets.UTF_8);
    }
}
