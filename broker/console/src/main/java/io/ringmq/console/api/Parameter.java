package io.ringmq.console.api;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A parameter as a route declares it. {@link Parameters} reads the values, and also accepts numbers and flags as text.
 *
 * @param choices the allowed words, or empty
 */
record Parameter(String name, boolean required, Type type, List<String> choices) {
    enum Type {
        STRING,
        INTEGER,
        BOOLEAN,
        /** An offset, a position or a version. */
        INT64,
        /** Milliseconds since 1970, or a text such as "15m ago". */
        TIME,
        /** A number in the unit that the name gives, or a text such as "2 hours". */
        DURATION,
        /** An amount per second, or a text such as "10 MB/s". */
        RATE,
        /** An array of strings. */
        STRINGS,
        /** An object of strings. */
        MAP,
        /** A string, or a JSON object or array. */
        CONTENT,
        /** An array of objects with a ring and a position. */
        MESSAGES
    }

    /**
     * Parses declarations that are separated by white space. Each is a name, with {@code ?} if it is optional, and
     * optionally a colon and a {@link Type} or the allowed words: {@code topic limit?:integer order?:asc|desc}.
     */
    static List<Parameter> parseAll(String declarations) {
        return Stream.of(declarations.split("\\s+"))
                .filter(word -> !word.isEmpty())
                .map(Parameter::parse)
                .toList();
    }

    private static Parameter parse(String declaration) {
        String[] parts = declaration.split(":");
        String type = parts.length == 1 ? "string" : parts[1];
        boolean isChoice = type.contains("|");
        return new Parameter(
                parts[0].replace("?", ""),
                !parts[0].endsWith("?"),
                isChoice ? Type.STRING : Type.valueOf(type.toUpperCase(Locale.ROOT)),
                isChoice ? List.of(type.split("\\|")) : List.of());
    }
}
