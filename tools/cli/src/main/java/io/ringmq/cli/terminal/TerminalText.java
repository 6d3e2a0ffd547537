package io.ringmq.cli.terminal;

import java.util.HexFormat;
import java.util.Locale;

/** Escapes, measures and shortens text for a terminal. */
public final class TerminalText {
    private static final HexFormat HEX = HexFormat.of();

    /**
     * The first and last code points of the ranges that are two columns wide: East Asian scripts, their full-width
     * forms, and emoji.
     */
    private static final int[][] WIDE = {
        {0x1100, 0x115F},
        {0x231A, 0x231B},
        {0x2705, 0x2705},
        {0x2728, 0x2728},
        {0x274C, 0x274C},
        {0x2B50, 0x2B50},
        {0x2E80, 0x303E},
        {0x3041, 0xA4CF},
        {0xA960, 0xA97F},
        {0xAC00, 0xD7A3},
        {0xF900, 0xFAFF},
        {0xFE10, 0xFE19},
        {0xFE30, 0xFE6F},
        {0xFF01, 0xFF60},
        {0xFFE0, 0xFFE6},
        {0x1F300, 0x1F64F},
        {0x1F680, 0x1F6FF},
        {0x1F7E0, 0x1F7EB},
        {0x1F900, 0x1F9FF},
        {0x1FA70, 0x1FAFF},
        {0x20000, 0x3FFFD}
    };

    private TerminalText() {}

    /**
     * Returns the text on one line, with an escape such as {@code \n} or {@code \x1b} for each character that a
     * terminal would interpret.
     */
    public static String escapeLine(String text) {
        int control = nextControl(text, 0);
        if (control == text.length()) {
            return text;
        }
        StringBuilder safe = new StringBuilder(text.length());
        int from = 0;
        for (; control < text.length(); control = nextControl(text, from)) {
            safe.append(text, from, control).append(escape(text.charAt(control)));
            from = control + 1;
        }
        return safe.append(text, from, text.length()).toString();
    }

    /** Returns the index of the first control character from an index on, or the length of the text. */
    private static int nextControl(String text, int from) {
        for (int i = from; i < text.length(); i++) {
            if (isControl(text.charAt(i))) {
                return i;
            }
        }
        return text.length();
    }

    /** Like {@link #escapeLine}, but keeps line feeds and tabs. It is meant for the program's own multi-line texts. */
    public static String escapedLines(String text) {
        StringBuilder safe = new StringBuilder(text.length());
        text.chars().forEach(c -> safe.append(isControl(c) && c != '\n' && c != '\t' ? escape((char) c) : (char) c));
        return safe.toString();
    }

    /** Returns whether a character is in C0 or C1, or is DEL, a Unicode line break or a bidirectional override. */
    static boolean isControl(int c) {
        return Character.isISOControl(c) || (c >= 0x2028 && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
    }

    private static String escape(char c) {
        return switch (c) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> c <= 0x7F ? "\\x" + HEX.toHexDigits((byte) c) : "\\u" + HEX.toHexDigits(c);
        };
    }

    /** Returns the width of an escaped text in terminal columns. */
    public static int width(String text) {
        return text.codePoints().map(TerminalText::columns).sum();
    }

    private static int columns(int codePoint) {
        if (codePoint < 0x300) {
            return 1;
        }
        int type = Character.getType(codePoint);
        if (type == Character.NON_SPACING_MARK || type == Character.ENCLOSING_MARK || type == Character.FORMAT) {
            return 0;
        }
        for (int[] range : WIDE) {
            if (codePoint >= range[0] && codePoint <= range[1]) {
                return 2;
            }
        }
        return 1;
    }

    /** Truncates a long text and appends three dots. */
    public static String truncate(String text, int maxCharacters) {
        return text.codePointCount(0, text.length()) <= maxCharacters
                ? text
                : text.substring(0, text.offsetByCodePoints(0, maxCharacters)) + "...";
    }

    /** Formats a count with its noun, as in "1 message" or "1,200 messages". */
    public static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }
}
