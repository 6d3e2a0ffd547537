package io.ringmq.server.explain;

import io.ringmq.server.text.Text;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes the commands of findings. Clients choose names and message ids, and operators paste the commands into a shell. */
public final class CommandLines {
    private static final Pattern SAFE_WORD = Pattern.compile("[\\w%:@/.][\\w%:@/.-]*");

    private CommandLines() {}

    /** Returns null if the template is empty, or if an argument is unknown. */
    static @Nullable String of(String code, String template, Map<String, String> arguments) {
        Map<String, String> words = new HashMap<>();
        arguments.forEach((name, value) -> words.put(name, shellWord(value)));
        words.keySet().removeIf(name -> GroupFacts.UNKNOWN.equals(arguments.get(name)));
        return template.isEmpty() || !words.keySet().containsAll(Text.argumentNames(template))
                ? null
                : Text.of(code, template, words).text();
    }

    /** Quotes a word for a shell. */
    public static String shellWord(String value) {
        return SAFE_WORD.matcher(value).matches() ? value : "'" + value.replace("'", "'\\''") + "'";
    }
}
