package io.ringmq.broker.state;

import io.ringmq.store.state.StateFiles;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A file with the messages that a replica has kept from a range of its log. Its name has the four components, so a start reads no pack.
 * {@link PackFile} has the layout.
 *
 * @param from the first physical offset of the range
 * @param to the physical offset after the range
 * @param generation higher than that of the packs that this one replaces
 */
public record LocalPack(long from, long to, long generation, long sizeBytes) {
    private static final Pattern NAME =
            Pattern.compile("([0-9]{19})-([0-9]{19})-([0-9]{1,18})-([0-9]{1,10})" + Pattern.quote(StateFiles.SUFFIX));

    public String name() {
        return String.format(Locale.ROOT, "%019d-%019d-%d-%d%s", from, to, generation, sizeBytes, StateFiles.SUFFIX);
    }

    /** Returns the pack that has a name, or null if the file is something else. */
    public static @Nullable LocalPack parse(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new LocalPack(
                        Long.parseUnsignedLong(parts.group(1)),
                        Long.parseUnsignedLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4)))
                : null;
    }
}
