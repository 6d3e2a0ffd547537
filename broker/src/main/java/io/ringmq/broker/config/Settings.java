package io.ringmq.broker.config;

import io.ringmq.remoting.settings.SettingsFile.Line;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The parsed values of one properties file, by key. */
final class Settings {
    private final Map<Key<?>, Object> values;
    private final Map<String, Line> given;

    private Settings(Map<Key<?>, Object> values, Map<String, Line> given) {
        this.values = values;
        this.given = given;
    }

    /**
     * Parses everything before it complains.
     *
     * @param lines by key, of this product or of RocketMQ
     * @param known values that are not to be parsed
     */
    static Settings read(String source, List<Key<?>> keys, Map<String, Line> lines, Map<Key<?>, Object> known) {
        List<String> problems = new ArrayList<>();
        Map<String, Line> ours = ours(lines, keys, problems);
        Map<Key<?>, Object> values = new HashMap<>(known);
        for (Key<?> key : keys) {
            if (!values.containsKey(key)) {
                parse(key, ours.get(key.name()), problems).ifPresent(value -> values.put(key, value));
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(source, problems);
        }
        return new Settings(values, ours);
    }

    /** The lines by our names; what has none is a problem. */
    private static Map<String, Line> ours(Map<String, Line> lines, List<Key<?>> keys, List<String> problems) {
        Map<String, Line> ours = new LinkedHashMap<>();
        lines.forEach((name, line) -> {
            if (keys.stream().anyMatch(key -> key.name().equals(name))) {
                ours.put(name, line);
            }
        });
        lines.forEach((name, line) -> {
            if (!ours.containsKey(name)) {
                Optional<Key<?>> meant = RocketMqNames.ours(name);
                if (meant.isEmpty()) {
                    problems.add(at(line) + unknown(name, keys));
                } else if (ours.putIfAbsent(meant.get().name(), line) != null) {
                    problems.add(at(line) + name + " is RocketMQ's name for "
                            + meant.get().name() + ", which is there as well; delete one of them");
                }
            }
        });
        return ours;
    }

    private static String at(Line line) {
        return line.number() == 0 ? "" : "line " + line.number() + ": ";
    }

    @SuppressWarnings("unchecked") // read() put the value there with the key's own parser
    <T> T get(Key<T> key) {
        Object value = values.get(key);
        if (value == null) {
            throw new IllegalStateException("no value was parsed for " + key.name());
        }
        return (T) value;
    }

    EffectiveSetting effective(Key<?> key) {
        Line line = given.get(key.name());
        return line == null
                ? EffectiveSetting.of(key, get(key), String.valueOf(key.defaultText()), EffectiveSetting.Source.DEFAULT)
                : EffectiveSetting.of(key, get(key), line.text(), EffectiveSetting.Source.FILE);
    }

    /** Whether the file has the key. */
    boolean isGiven(Key<?> key) {
        return given.containsKey(key.name());
    }

    private static Optional<Object> parse(Key<?> key, @Nullable Line line, List<String> problems) {
        String text = line == null ? key.defaultText() : line.text();
        if (text == null) {
            problems.add(key.name() + " is missing (" + key.bounds() + "): " + key.meaning());
            return Optional.empty();
        }
        String problem = line == null ? null : line.problem();
        if (problem == null) {
            try {
                return Optional.of(key.parser().apply(text));
            } catch (IllegalArgumentException e) {
                String message = String.valueOf(e.getMessage());
                problem = message.contains(key.bounds()) ? message : message + "; accepted: " + key.bounds();
            }
        }
        problems.add((line == null ? "" : at(line)) + key.name() + " " + problem);
        return Optional.empty();
    }

    private static String unknown(String name, List<Key<?>> keys) {
        Optional<RocketMqNames.Foreign> foreign = RocketMqNames.find(name);
        if (foreign.isPresent()) {
            return name + " is a key of RocketMQ; here: " + foreign.get().instead();
        }
        String nearest = keys.stream()
                .map(Key::name)
                .min((a, b) -> Integer.compare(EditDistance.between(name, a), EditDistance.between(name, b)))
                .orElseThrow();
        boolean near = EditDistance.between(name, nearest) <= Math.max(3, name.length() / 2);
        return "unknown key '" + name + "'"
                + (near ? "; did you mean '" + nearest + "'?" : "; see docs/configuration.md");
    }
}
