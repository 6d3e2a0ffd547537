package io.ringmq.backup.format;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes numbers into names so that the names sort as the numbers do. */
final class Names {
    /** The pattern of a number in a name. It cannot overflow a long. */
    static final String NUMBER = "([0-8][0-9]{18})";

    private Names() {}

    static String number(long value) {
        String digits = Long.toString(value);
        return "0".repeat(19 - digits.length()) + digits;
    }

    static long number(Matcher name, int group) {
        return Long.parseLong(name.group(group));
    }

    /** Returns the match of a name in a directory, or null. */
    static @Nullable Matcher match(Pattern pattern, String directory, String name) {
        Matcher matcher = pattern.matcher(name.startsWith(directory) ? name.substring(directory.length()) : "");
        return matcher.matches() ? matcher : null;
    }
}
