package io.ringmq.server.settings;

import io.ringmq.remoting.settings.TextFile;
import io.ringmq.remoting.settings.WrittenValue;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A properties file: the format of {@link Properties}, but nothing that it would drop in silence is lost.
 *
 * @param lines by key, in the order of the file
 */
public record SettingsFile(Map<String, Line> lines) {
    private static final String TWICE = "is given twice";

    // What repeats a group does not give back (+): else a long line takes a frame of the stack for each character.
    private static final Pattern KEY_AND_VALUE =
            Pattern.compile("\\s*(?:\\\\.|[^\\\\=:\\s])*+\\s*[=:]?\\s*(.*)", Pattern.DOTALL);
    private static final Pattern WINDOWS_PATH =
            Pattern.compile("[\"']?(?:[A-Za-z]:[\\\\/]|\\\\\\\\).*", Pattern.DOTALL);
    private static final Pattern LOST_BACKSLASH = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*+\\\\([A-Za-z0-9&&[^tnrfu]])");

    /**
     * What the file says about one key.
     *
     * @param number of the line, 1 is the first
     * @param text the value as {@link Properties} has it: with quotes and what stands behind it
     * @param problem why the text can not be trusted; null if it can
     */
    public record Line(int number, String text, @Nullable String problem) {
        /** A text that comes from no file. */
        public static Line of(String text) {
            return new Line(0, text, null);
        }

        /** Whether the key has several values, of which this is the last. */
        public boolean isRepeated() {
            return problem != null && problem.startsWith(TWICE);
        }
    }

    /**
     * Reads a file.
     *
     * @throws IOException saying what was looked for, where, and what is wrong with it
     */
    public static SettingsFile read(Path file) throws IOException {
        return parse(TextFile.read(file, "settings file"));
    }

    /** The lines of a text that has been read from a file. */
    public static SettingsFile parse(String text) {
        Map<String, Line> lines = new LinkedHashMap<>();
        String[] written = text.split("\r\n|[\r\n]", -1);
        int next = 0;
        while (next < written.length) {
            int first = next++;
            String start = written[first].strip();
            if (start.isEmpty() || start.startsWith("#") || start.startsWith("!")) {
                continue;
            }
            StringBuilder whole = new StringBuilder(written[first]);
            while (next < written.length && goesOn(written[next - 1])) {
                whole.append('\n').append(written[next++]);
            }
            add(lines, first + 1, whole.toString());
        }
        return new SettingsFile(lines);
    }

    private static boolean goesOn(String line) {
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        return (line.length() - end) % 2 == 1;
    }

    private static void add(Map<String, Line> lines, int number, String written) {
        String problem = problem(written);
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(written));
        } catch (IOException | IllegalArgumentException e) { // \\u without four digits
            problem = problem == null
                    ? "has '\\u' without the four digits of a character; write \\\\ for a backslash"
                    : problem;
            load(properties, written.replace("\\", "\\\\"));
        }
        for (String key : properties.stringPropertyNames()) {
            Line line = new Line(number, properties.getProperty(key), problem);
            lines.merge(WrittenValue.visible(key), line, SettingsFile::twice);
        }
    }

    private static void load(Properties properties, String escaped) {
        try {
            properties.load(new StringReader(escaped));
        } catch (IOException e) {
            throw new IllegalStateException("a string can be read", e);
        }
    }

    private static Line twice(Line earlier, Line later) {
        if (earlier.text.strip().equals(later.text.strip())) {
            return earlier;
        }
        return new Line(
                later.number,
                later.text,
                TWICE + ", as '" + earlier.text + "' in line " + earlier.number + " and as '" + later.text
                        + "' in line " + later.number + "; delete one of them");
    }

    private static @Nullable String problem(String written) {
        Matcher parts = KEY_AND_VALUE.matcher(written);
        String value = parts.matches() ? parts.group(1) : written;
        if (WINDOWS_PATH.matcher(value).matches()) {
            return "is a path of Windows, '" + value.lines().findFirst().orElse("")
                    + "'; write it as this machine names it, such as /var/lib/ringmq (in WSL, C:\\data is /mnt/c/data)";
        }
        Matcher lost = LOST_BACKSLASH.matcher(value);
        if (lost.find()) {
            return "has a backslash before '" + lost.group(1)
                    + "', which a properties file drops; write \\\\ if it belongs to the value";
        }
        return null;
    }
}
