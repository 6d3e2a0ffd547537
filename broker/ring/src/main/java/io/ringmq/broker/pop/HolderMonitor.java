package io.ringmq.broker.pop;

import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.pop.BatchHolders.Holder;
import io.ringmq.broker.pop.PopCommand.Renew;
import io.ringmq.broker.proposal.DeadlineScheduler;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.runtime.RingRuntime;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Monitors the holders of messages on the leader, and ends the invisible time of messages whose consumer is gone. No
 * record is written while a consumer is alive. Thread-safe.
 */
final class HolderMonitor implements DeadlineScheduler.Source {
    /**
     * How long a consumer may be missing from its group. This is long enough to move to another node and send a
     * heartbeat.
     */
    static final long ABSENCE_MS = 15_000;

    /**
     * The grace period of a holder, counted from the first election at which it is missing. After an {@linkplain
     * OutageTracker outage}, a leader waits longer for holders that it has not seen.
     */
    static final long NEW_LEADER_MS = 30_000;

    private static final long SURVEY_MS = 1_000;
    private static final int MAX_RECORDS = 256;

    private final BatchHolders holders;
    private final ConsumerGroups consumers;
    private final PopService service;
    private final RevivalScheduler revival;
    private final PopReplays replays;
    private final BooleanSupplier isLeader;
    private final Clock clock;
    private final LongSupplier uptimeMs;
    private final DeadlineScheduler scheduler;

    /**
     * The uptime at which each holder was first found missing. Each survey removes holders that no longer hold
     * anything.
     */
    private final Map<Holder, Long> missingSinceMs = new ConcurrentHashMap<>();

    /** The uptime of the first election at which each holder was missing. Every replica maintains this map. */
    private final Map<Holder, Long> electedMs = new ConcurrentHashMap<>();

    /** The holders that this leader has seen alive. Each survey removes holders that no longer hold anything. */
    private final Set<Holder> seen = ConcurrentHashMap.newKeySet();

    private final OutageTracker outages;
    private volatile long leaderSinceMs;

    HolderMonitor(
            Proposals proposals,
            PopReplays replays,
            ConsumerGroups consumers,
            PopService service,
            RevivalScheduler revival,
            RingRuntime runtime) {
        this.replays = replays;
        holders = replays.holders();
        this.consumers = consumers;
        this.service = service;
        this.revival = revival;
        isLeader = proposals::isLeader;
        clock = proposals.clock();
        uptimeMs = runtime.uptimeMs();
        leaderSinceMs = uptimeMs.getAsLong();
        scheduler =
                new DeadlineScheduler("renewed messages", proposals, this, clock, runtime.timer(), runtime.executor());
        outages = replays.outages();
        holders.onHeld(this::onHeld);
    }

    void leaderStarted() {
        leaderSinceMs = uptimeMs.getAsLong();
        seen.clear();
        elected();
        if (!holders.all().isEmpty()) {
            scheduler.leaderStarted();
        }
    }

    void leaderElsewhere() {
        elected();
    }

    /**
     * Records the holders that are missing at an election. One that was recorded two grace periods ago must have
     * returned in between, or a leader would have released it, so its period restarts.
     */
    private void elected() {
        long nowMs = uptimeMs.getAsLong();
        outages.leaderKnown(nowMs);
        replays.elected();
        Set<Holder> missing = holders.all().keySet().stream()
                .filter(holder -> !isMember(holder))
                .collect(Collectors.toSet());
        electedMs.keySet().retainAll(missing);
        electedMs.values().removeIf(thenMs -> nowMs - thenMs >= 2 * NEW_LEADER_MS);
        missing.forEach(holder -> electedMs.putIfAbsent(holder, nowMs));
        missingSinceMs.clear();
        missingSinceMs.putAll(electedMs);
    }

    void leaderLost() {
        outages.leaderLost(uptimeMs.getAsLong());
    }

    /** Marks a consumer that pops or receives messages as alive, whether or not it is a member of its group. */
    private void onHeld(Holder holder) {
        markPresent(holder);
        if (isLeader.getAsBoolean()) {
            seen.add(holder);
        }
        scheduleSurvey();
    }

    private void markPresent(Holder holder) {
        missingSinceMs.remove(holder);
        electedMs.remove(holder);
    }

    private boolean isMember(Holder holder) {
        return consumers.members(holder.group()).containsKey(holder.clientId());
    }

    private void scheduleSurvey() {
        scheduler.wakeBy(clock.millis() + SURVEY_MS);
    }

    @Override
    public long earliestMs() {
        return holders.all().isEmpty() ? Long.MAX_VALUE : clock.millis() + SURVEY_MS;
    }

    @Override
    public DeadlineScheduler.Round poll(long nowMs) {
        replays.survey();
        missingSinceMs.keySet().retainAll(holders.all().keySet());
        seen.retainAll(holders.all().keySet());
        List<Renew> releases = new ArrayList<>();
        holders.all().forEach((holder, batches) -> {
            if (isGone(holder)) {
                batches.stream().limit(MAX_RECORDS - releases.size()).forEach(held -> releases.add(held.release()));
            }
        });
        return new DeadlineScheduler.Round(
                releases.stream().map(Renew::toRecord).toList(), results -> releases.forEach(this::released));
    }

    private boolean isGone(Holder holder) {
        if (isMember(holder)) {
            markPresent(holder);
            seen.add(holder);
            return false;
        }
        long monotonicMs = uptimeMs.getAsLong();
        return monotonicMs - missingSinceMs.computeIfAbsent(holder, any -> monotonicMs) >= ABSENCE_MS
                && monotonicMs - electedMs.getOrDefault(holder, leaderSinceMs) >= NEW_LEADER_MS
                && (seen.contains(holder) || !outages.clientsMayReturn(monotonicMs));
    }

    private void released(Renew release) {
        if (release.inOrder()) {
            service.changedInOrder(release.batch().queue());
        } else {
            revival.wakeBy(clock.millis());
        }
    }
}
