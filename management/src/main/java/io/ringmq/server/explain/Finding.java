package io.ringmq.server.explain;

import io.ringmq.server.text.Text;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that an operator should know, with its cure.
 *
 * @param text what is the case; its code names the {@link Cause}
 * @param command a command line that helps, or null
 * @param discardCommand a command line that discards the blocker instead of parking it, or null
 * @param blocker the message that {@link Parking#park} can move out of the way, or null
 * @param group the group that the finding is about, or null
 * @param stack the frames of the listener that hangs, or null
 */
public record Finding(
        Severity severity,
        Text text,
        @Nullable Text cure,
        @Nullable String command,
        @Nullable String discardCommand,
        Parking.@Nullable Blocker blocker,
        @Nullable String group,
        @Nullable String stack) {

    /** How urgent a finding is, the worst first. */
    public enum Severity {
        /** Messages do not flow, or are about to be lost. */
        CRITICAL,
        WARNING,
        /** Nothing has to be done. */
        INFO
    }

    public boolean needsAttention() {
        return severity != Severity.INFO;
    }

    /** Returns whether this says that it is too early to tell. */
    public boolean undecided() {
        return List.of(Cause.SETTLING.code(), Cause.QUEUE_WAITS.code()).contains(text.code());
    }

    /** Returns whether the group's clients can tell more about this. */
    public boolean concernsClient() {
        return ListenerChecks.OPEN.stream().anyMatch(cause -> cause.code().equals(text.code()));
    }

    /** Returns whether nothing needs attention, and nothing is undecided. */
    public static boolean showHealth(List<Finding> findings) {
        return findings.stream().noneMatch(finding -> finding.needsAttention() || finding.undecided());
    }
}
