package io.ringmq.broker.failover;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.cluster.BrokerIds;
import io.ringmq.broker.config.LiveKey;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.registration.RingRegistration;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.OrderedTopics;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.WatchedGroups;
import io.ringmq.broker.state.WatchedGroups.Mark;
import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.server.explain.Outlook;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives stock push consumers watch queues, and makes them fetch their routes when the leader has changed. Each second the leader decides which groups
 * have watch queues, and tells the nameservers which followers cannot serve them. Thread-safe.
 */
public final class FailoverFeature implements Feature {
    static final long ROUND_MS = 1_000;

    /** How often each replica of a ring with watch queues asks the nameservers for the leaders. */
    static final long POLL_MS = 500;

    private static final List<Long> AFTER_ELECTION_MS = List.of(50L, 200L);

    /** A follower that has not responded for this long leaves the standby and watch names. Older clients stall on an address that is silent. */
    static final long SILENT_MS = 3_000;

    private static final int MARKS_PER_ROUND = 256;

    /** The limit on long polls, divided by this number, is the limit on the waiting pulls of watch queues. */
    private static final int POLL_SHARE = 4;

    private final RingServices ring;
    private final SharedState view;
    private final RingRuntime runtime;
    private final GroupMembers membership;
    private final WatchedGroups watched;
    private final RingRegistration registration;
    private final ConsumerKinds kinds;
    private final RoutedLeaders leaders;
    private final Timer.Timeout polls;
    private final WatchQueues queues;
    private final RouteRefresh refresh;
    private final Pauses pauses;
    private final AtomicBoolean isProposing = new AtomicBoolean();

    private volatile long leaderSinceMs;
    private Timer.@Nullable Timeout rounds;
    private boolean closed;

    public FailoverFeature(
            RingServices ring,
            GroupMembers membership,
            WatchedGroups watched,
            OrderedTopics ordered,
            RingRegistration registration,
            WaitingRequests.Bounds polling) {
        this.ring = ring;
        this.membership = membership;
        this.watched = watched;
        this.registration = registration;
        view = ring.view();
        runtime = ring.runtime();
        kinds = new ConsumerKinds(membership.consumers(), ring.traffic().consumers(), runtime.executor());
        leaders = new RoutedLeaders(runtime.nameservers(), runtime.uptimeMs(), this::routeChanged);
        queues = new WatchQueues(polling.inTotal() / POLL_SHARE, leaders::epoch, runtime);
        refresh = new RouteRefresh(membership, watched, runtime.timer(), runtime.executor());
        pauses = new Pauses(membership, kinds, ring.traffic().producers(), view, ordered, watched, this::isEnabled);
        polls = runtime.timer().every("the poll of the routed leaders", POLL_MS, Runnable::run, this::poll);
    }

    private void poll() {
        if (watched.groups().isEmpty()) {
            leaders.clear();
        } else {
            leaders.poll();
        }
    }

    /** Polls as soon as this ring's new leader has probably registered. */
    private void pollAfterElection() {
        if (!watched.groups().isEmpty()) {
            AFTER_ELECTION_MS.forEach(delayMs -> runtime.timer().after(delayMs, this::poll));
        }
    }

    private void routeChanged() {
        queues.epochChanged();
        refresh.leaderChanged();
    }

    @Override
    public void register(FeatureHandlers table) {}

    /** Wraps the handlers of all features, so that none of them takes a watch queue for a real one. */
    public HandlerTable servingWatchQueues(HandlerTable handlers) {
        return handlers.wrapping(queues::serving);
    }

    /** Returns, on the leader, the connected applications that would wait for their route poll after a failover. */
    public List<Outlook.Pause> pauses(Visibility visibility) {
        return ring.forwarder().isBehindOneAddress() ? List.of() : pauses.list(visibility);
    }

    @Override
    public synchronized void leaderStarted() {
        leaderSinceMs = runtime.uptimeMs().getAsLong();
        if (!closed) {
            pollAfterElection();
            if (rounds == null) {
                rounds = runtime.timer().every("the watch queues", ROUND_MS, runtime.executor(), this::round);
            }
        }
    }

    @Override
    public void leaderElsewhere() {
        pollAfterElection();
    }

    /** Stops the rounds unless this node leads, and returns whether they go on. */
    private synchronized boolean keepRounds() {
        if (rounds != null && (closed || !ring.proposals().isLeader())) {
            rounds.cancel();
            rounds = null;
            kinds.clear();
        }
        return rounds != null;
    }

    private void round() {
        if (!keepRounds()) {
            return;
        }
        if (!ring.forwarder().isBehindOneAddress()) {
            registerSilentFollowers();
            kinds.update(runtime.uptimeMs().getAsLong());
        }
        if (view.featureLevel() >= FeatureLevel.LEVEL_6) {
            mark();
        }
    }

    private void registerSilentFollowers() {
        if (runtime.uptimeMs().getAsLong() - leaderSinceMs < SILENT_MS) {
            return;
        }
        Set<Long> silent = ring.group().membership().view().progress().stream()
                .filter(member -> member.voter() && member.lastContactMs() >= SILENT_MS)
                .map(member -> BrokerIds.of(member.peer()))
                .collect(Collectors.toUnmodifiableSet());
        if (registration.setSilentFollowers(silent)) {
            var _ = registration.announce().thenRunAsync(refresh::query, runtime.executor());
        }
    }

    /** A node of release 0.4.0 would take a watch queue for the retry queue. */
    private boolean isEnabled() {
        return view.featureLevel() >= FeatureLevel.LEVEL_6
                && !ring.forwarder().isBehindOneAddress()
                && LiveKey.WATCH_QUEUES.effectiveValue(view.changedSettings(), true);
    }

    static boolean isOrdered(CatalogView catalog, String group) {
        GroupConfig config = catalog.group(group);
        return config != null && config.orderly();
    }

    /** Proposes the marks that must change. A failure is left to the next round. */
    private void mark() {
        boolean isEnabled = isEnabled();
        List<Mark> changed = Stream.concat(membership.consumers().groups().stream(), watched.groups().stream())
                .distinct()
                .filter(group -> view.topic(TopicNames.retry(group)) != null)
                .map(group -> new Mark(
                        group,
                        isEnabled && !isOrdered(view, group)
                                ? WatchRule.members(watched.members(group), kinds.of(group))
                                : 0))
                .filter(mark -> mark.members() != watched.members(mark.group()))
                .limit(MARKS_PER_ROUND)
                .toList();
        if (!changed.isEmpty() && isProposing.compareAndSet(false, true)) {
            ring.proposals()
                    .propose(
                            changed.stream().map(Mark::toRecord).toList(),
                            Outcome.of(results -> isProposing.set(false), reason -> isProposing.set(false)));
        }
    }

    @Override
    public void disconnected(ClientEndpoint endpoint) {
        queues.disconnected(endpoint);
    }

    @Override
    public synchronized void close() {
        closed = true;
        polls.cancel();
        refresh.cancel();
        var _ = keepRounds();
    }
}
