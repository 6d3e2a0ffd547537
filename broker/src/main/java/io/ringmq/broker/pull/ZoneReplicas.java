package io.ringmq.broker.pull;

import io.ringmq.broker.config.Zones;
import io.ringmq.broker.feature.RingRuntime;
import io.ringmq.broker.feature.Timer;
import io.ringmq.raft.Introductions;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.raft.rpc.Introduction.Reading;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which replicas serve the consumers of their zones. Each judges itself and tells the others; a leader asks them for as long as there
 * are such consumers, and counts on those that answer. Thread-safe.
 *
 * <p>A replica keeps its consumers through an election: a stock client would turn to the dead leader, until its next route poll.
 */
public final class ZoneReplicas {
    static final long LOOK_EVERY_MS = 500;

    /** A follower that is behind or without a leader for so long gives its consumers up. */
    static final long GRACE_MS = 1_500;

    /** It asks for consumers when it has been well for so long. */
    static final long RECOVERY_MS = 5_000;

    /** Longer than a pull waits, and than stock clients keep a route. */
    static final long LATELY_MS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(ZoneReplicas.class);

    private final RaftGroup group;
    private final Zones zones;
    private final BooleanSupplier keepsUp;
    private final RingRuntime runtime;
    private final LongSupplier uptimeMs;
    private final AtomicBoolean asking = new AtomicBoolean();

    private volatile Map<String, List<RaftPeer>> readyByZone = Map.of();
    private volatile boolean serves = true;
    private volatile long askedUntilMs;
    private volatile long readUntilMs;
    private volatile long newLeaderUntilMs;
    private volatile Timer.@Nullable Timeout looking;

    private long wellMs;
    private long readyFromMs;

    /** @param keepsUp whether this replica has a vote, and leads or has what a leader has committed; must not block */
    public ZoneReplicas(RaftGroup group, Zones zones, BooleanSupplier keepsUp, RingRuntime runtime) {
        this.group = group;
        this.zones = zones;
        this.keepsUp = keepsUp;
        this.runtime = runtime;
        uptimeMs = runtime.uptimeMs();
        long nowMs = uptimeMs.getAsLong();
        askedUntilMs = nowMs;
        readUntilMs = nowMs;
        newLeaderUntilMs = nowMs;
        wellMs = nowMs;
        readyFromMs = nowMs + RECOVERY_MS;
    }

    /** @param givenUp runs when this replica stops serving its zone */
    void start(Runnable givenUp) {
        if (zones.areKnown()) {
            looking = runtime.timer()
                    .every("the zones of " + group.name(), LOOK_EVERY_MS, runtime.executor(), () -> look(givenUp));
        }
    }

    void close() {
        Timer.Timeout running = looking;
        if (running != null) {
            running.cancel();
        }
    }

    Zones zones() {
        return zones;
    }

    /** Whether consumers may stay with this replica while it follows. */
    boolean serves() {
        return serves;
    }

    /** A consumer of a zone pulls here. */
    void pulledFrom(String zone) {
        long untilMs = uptimeMs.getAsLong() + LATELY_MS;
        if (zone.equals(zones.own())) {
            readUntilMs = untilMs;
        } else {
            askedUntilMs = untilMs;
        }
    }

    /** On the leader: the followers of a zone that ask for consumers, in a stable order. */
    List<RaftPeer> readyIn(String zone) {
        return readyByZone.getOrDefault(zone, List.of());
    }

    /** Whether clients may still have a route with another leader. */
    boolean hasNewLeader() {
        return uptimeMs.getAsLong() < newLeaderUntilMs;
    }

    void leaderChanged() {
        newLeaderUntilMs = uptimeMs.getAsLong() + LATELY_MS;
    }

    void leaderStarted() {
        leaderChanged();
        if (zones.areKnown()) {
            ask();
        }
    }

    private synchronized void look(Runnable givenUp) {
        long nowMs = uptimeMs.getAsLong();
        boolean served = serves;
        judge(nowMs);
        if (zones.hasReadableZone()) {
            introductions().tell(new Reading(zones.own(), serves && nowMs >= readyFromMs, nowMs < readUntilMs));
        }
        if (served && !serves) {
            givenUp.run();
        }
        if (served != serves && nowMs < readUntilMs && !group.isLeader()) {
            LOG.info(
                    "Ring {}: consumers of zone {} {}",
                    group.name(),
                    zones.own(),
                    serves ? "may read here" : "are sent to the leader");
        }
        if (group.isLeader() && (nowMs < askedUntilMs || followersHaveReaders())) {
            ask();
        } else {
            readyByZone = Map.of();
        }
    }

    private void judge(long nowMs) {
        boolean leaves = !group.candidacy().reasons().isEmpty();
        if (!leaves && keepsUp.getAsBoolean()) {
            wellMs = nowMs;
            serves = serves || nowMs >= readyFromMs;
        } else if (leaves || !serves || nowMs - wellMs > GRACE_MS) {
            serves = false;
            readyFromMs = nowMs + RECOVERY_MS;
        }
    }

    private boolean followersHaveReaders() {
        return introductions().known().values().stream()
                .anyMatch(told -> told.reading().hasReaders());
    }

    private void ask() {
        if (asking.compareAndSet(false, true)) {
            var unused = introductions().ask().whenComplete((answers, failure) -> {
                readyByZone = answers == null ? Map.of() : ready(answers);
                asking.set(false);
            });
        }
    }

    private static Map<String, List<RaftPeer>> ready(Map<RaftPeer, Introduction> answers) {
        return answers.entrySet().stream()
                .filter(answer -> answer.getValue().reading().ready())
                .sorted(Comparator.comparing(answer -> answer.getKey().toString()))
                .collect(Collectors.groupingBy(
                        answer -> answer.getValue().reading().zone(),
                        Collectors.mapping(Map.Entry::getKey, Collectors.toList())));
    }

    private Introductions introductions() {
        return group.membership().introductions();
    }
}
