package io.ringmq.admin.doctor;

import io.ringmq.admin.doctor.Doctor.TimedOutlook;
import io.ringmq.server.explain.Cause;
import io.ringmq.server.explain.Draft;
import io.ringmq.server.explain.GroupFacts;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.Outlook.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Judges what the replicas see coming: full budgets, expiring backlogs, clocks and clients. */
final class OutlookChecks {
    static final int NEARLY_FULL_PERCENT = 90;
    private static final long MAX_CLOCK_DIFFERENCE_MS = 2_000;
    private static final int MAX_FAILED_LOGINS = 10;

    private OutlookChecks() {}

    static List<Draft> of(List<TimedOutlook> outlooks) {
        List<Draft> found = new ArrayList<>();
        for (TimedOutlook timed : outlooks) {
            Outlook outlook = timed.outlook();
            if (outlook.leads()) {
                outlook.budgets()
                        .forEach(budget -> usage(budget, Cause.BUDGET_NEARLY_FULL, Cause.BUDGET_FILLS)
                                .ifPresent(
                                        draft -> found.add(draft.with("ring", timed.ring(), "budget", budget.name()))));
            }
            outlook.expiring()
                    .forEach(backlog -> found.add(Cause.BACKLOG_EXPIRES.with(
                            "group",
                            backlog.group(),
                            "topic",
                            backlog.topic(),
                            "messages",
                            backlog.lag(),
                            "remaining",
                            Duration.ofMillis(backlog.remainingMs()))));
            Stream.ofNullable(outlook.unchecked())
                    .forEach(waiting -> found.add(Cause.PRODUCER_ABSENT.with(
                            "group",
                            waiting.group(),
                            "topic",
                            waiting.topic(),
                            "messages",
                            waiting.transactions(),
                            "age",
                            Duration.ofMillis(waiting.waitedMs()))));
            if (outlook.leads()
                    && !outlook.oneAddress()
                    && outlooks.stream()
                                    .filter(other -> other.ring().equals(timed.ring()))
                                    .count()
                            > 1) {
                found.addAll(pauses(timed.ring(), outlook));
            }
        }
        outlooks.stream()
                .flatMap(timed ->
                        Objects.requireNonNullElse(timed.outlook().failedLogins(), List.<GroupFacts.FailedLogin>of())
                                .stream())
                .map(login -> login.toDraft(Cause.FAILED_LOGINS))
                .distinct()
                .limit(MAX_FAILED_LOGINS)
                .forEach(found::add);
        clocks(outlooks).ifPresent(found::add);
        return found;
    }

    /** A leader of release 0.4.0 names no applications, and all its stock clients pause. */
    private static List<Draft> pauses(String ring, Outlook outlook) {
        List<Outlook.Pause> pauses = outlook.pauses();
        List<Draft> found = new ArrayList<>();
        if (pauses == null ? outlook.stockClients() : !pauses.isEmpty()) {
            found.add(Cause.NO_ONE_ADDRESS.with("ring", ring));
        }
        Stream.ofNullable(pauses)
                .flatMap(List::stream)
                .forEach(pause -> found.add(causeOf(pause.kind()).with("group", pause.group())));
        return found;
    }

    private static Cause causeOf(Outlook.Pause.Kind kind) {
        return switch (kind) {
            case NO_WATCH_QUEUES -> Cause.PAUSE_NO_WATCH_QUEUES;
            case OLD_CONSUMER -> Cause.PAUSE_OLD_CONSUMER;
            case CONSUMER -> Cause.PAUSE_CONSUMER;
            case OLD_PRODUCER -> Cause.PAUSE_OLD_PRODUCER;
            case PRODUCER -> Cause.PAUSE_PRODUCER;
        };
    }

    static Optional<Draft> usage(Usage usage, Cause nearlyFull, Cause fills) {
        Long fullInMs = usage.fullInMs();
        if (fullInMs != null && usage.usedBytes() < usage.limitBytes()) {
            return Optional.of(fills.with("percent", usage.percent(), "remaining", Duration.ofMillis(fullInMs)));
        }
        return usage.percent() >= NEARLY_FULL_PERCENT
                ? Optional.of(nearlyFull.with("percent", usage.percent()))
                : Optional.empty();
    }

    /** A node read its clock at some time during the request, so only the difference that must exist is reported. */
    private static Optional<Draft> clocks(List<TimedOutlook> outlooks) {
        if (outlooks.isEmpty()) {
            return Optional.empty();
        }
        TimedOutlook ahead = Collections.max(outlooks, Comparator.comparingLong(OutlookChecks::leastOffsetMs));
        TimedOutlook behind = Collections.min(outlooks, Comparator.comparingLong(OutlookChecks::greatestOffsetMs));
        long differenceMs = leastOffsetMs(ahead) - greatestOffsetMs(behind);
        return differenceMs < MAX_CLOCK_DIFFERENCE_MS
                ? Optional.empty()
                : Optional.of(Cause.CLOCKS_APART.with(
                        "node",
                        ahead.outlook().node(),
                        "otherNode",
                        behind.outlook().node(),
                        "difference",
                        Duration.ofMillis(differenceMs)));
    }

    private static long leastOffsetMs(TimedOutlook timed) {
        return timed.outlook().nowMs() - timed.receivedMs();
    }

    private static long greatestOffsetMs(TimedOutlook timed) {
        return timed.outlook().nowMs() - timed.sentMs();
    }
}
