package io.ringmq.cli.migrate.decision;

import java.util.List;

/**
 * Something that the operator should know before a move.
 *
 * @param subject such as "topic orders"
 * @param text the cause, and what to do
 */
public record Finding(Level level, String subject, String text) {
    /** How much it matters. */
    public enum Level {
        /** The subject does not move until this is resolved. */
        BLOCKER,
        /** Applications may notice. */
        WARNING
    }

    public static Finding blocker(String subject, String text) {
        return new Finding(Level.BLOCKER, subject, text);
    }

    public static Finding warning(String subject, String text) {
        return new Finding(Level.WARNING, subject, text);
    }

    /** The blockers as sentences. */
    public static List<String> blockers(List<Finding> findings) {
        return findings.stream()
                .filter(finding -> finding.level == Level.BLOCKER)
                .map(finding -> finding.subject + ": " + finding.text)
                .toList();
    }

    public static boolean anyBlocks(List<Finding> findings) {
        return !blockers(findings).isEmpty();
    }
}
