package io.ringmq.backup.format;

import io.ringmq.backup.store.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Entries that retention deleted before they were uploaded. An empty object named {@code AFTER-LAST-TIME} records them,
 * which tells a gap from a lost object.
 *
 * @param afterIndex the last entry that was uploaded before the gap
 * @param lastIndex the last entry that is missing
 * @param timeMs the time at which the leader found the gap
 */
public record Gap(long afterIndex, long lastIndex, long timeMs) {
    private static final Pattern NAME = Pattern.compile(String.join("-", Collections.nCopies(3, Names.NUMBER)));

    public String name(BackupId backup) {
        return backup.gapDirectory() + Names.number(afterIndex) + "-" + Names.number(lastIndex) + "-"
                + Names.number(timeMs);
    }

    /** Returns the recorded gaps, lowest first. */
    public static List<Gap> list(ObjectStore store, BackupId backup) throws IOException {
        List<Gap> gaps = new ArrayList<>();
        store.forEach(backup.gapDirectory(), "", entry -> {
            Matcher name = Names.match(NAME, backup.gapDirectory(), entry.name());
            if (name != null) {
                gaps.add(new Gap(Names.number(name, 1), Names.number(name, 2), Names.number(name, 3)));
            }
        });
        return gaps;
    }
}
