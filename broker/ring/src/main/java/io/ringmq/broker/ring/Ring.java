package io.ringmq.broker.ring;

import io.ringmq.broker.access.RingGate;
import io.ringmq.broker.access.SystemNameGuard;
import io.ringmq.broker.admin.AdminAccess;
import io.ringmq.broker.admin.Retirement;
import io.ringmq.broker.archive.ArchiveFeature;
import io.ringmq.broker.backup.BackupFeature;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.RemotingEndpoint;
import io.ringmq.broker.cluster.ClusterNodes;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.metrics.Readiness;
import io.ringmq.broker.metrics.ServiceMetrics;
import io.ringmq.broker.pull.ZoneReplicas;
import io.ringmq.broker.registration.NotifyingCandidacy;
import io.ringmq.broker.registration.RingRegistration;
import io.ringmq.broker.reply.ReplyFeature;
import io.ringmq.broker.retention.BackupHold;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.ApplyListener;
import io.ringmq.broker.state.LeaderAddress;
import io.ringmq.broker.state.OrderedTopics;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.table.StepOperation;
import io.ringmq.broker.timer.TimerFeature;
import io.ringmq.broker.topic.SettingsFeature;
import io.ringmq.broker.topic.TopicTable;
import io.ringmq.broker.verify.Verification;
import io.ringmq.raft.Candidacy;
import io.ringmq.raft.LogApplier;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.store.state.Family;
import io.ringmq.store.state.StateStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One ring on one node: a Raft group, the state computed from its log, and the features that serve clients on the
 * ring's port. {@link #open} starts replication. The caller then starts a server with {@link #handlers} and {@link
 * #connectionListener}, and calls {@link #register}.
 */
public final class Ring implements AutoCloseable {
    private final RaftGroup group;
    private final RingParts parts;
    private final Executor executor;
    private final RingRegistration registration;
    private final OrderedTopics ordered;
    private final Incarnations incarnations;
    private final LeaderAnnouncement announcement;
    private final Departure departure;
    private final RingFeatures features;
    private final List<Feature.ArrivalListener> arrivalListeners;
    private final HandlerTable handlers;
    private final Readiness readiness;

    private Ring(
            RaftGroup group,
            RingApplier applier,
            RingSettings settings,
            RingRuntime runtime,
            @Nullable AdminAccess admin,
            RestoredFlag restored) {
        this.group = group;
        parts = applier.parts();
        RingView view = parts.shared();
        parts.shared().setLogStart(group.log()::startOffset);
        parts.shared().setSearchClock(runtime.clock());
        executor = runtime.executor();
        readiness = new Readiness(group, applier::appliedIndex, view::featureLevel, executor);
        RingIdentity identity = settings.identity();
        TopicTable versions = new TopicTable(view, group::term, runtime.clock());
        registration = new RingRegistration(identity, group, view, parts.ordered(), parts.watched(), runtime);
        ordered = parts.ordered();
        Verification verification =
                new Verification(identity.nodeId(), group.log(), applier::freeze, runtime.timer(), executor);
        parts.marks().setListener(verification::markApplied);
        ZoneReplicas zones = new ZoneReplicas(
                group, settings.zones(), () -> readiness.notReadyReason(identity.ringName()) == null, runtime);
        features = new RingFeatures(
                group, parts, settings, runtime, versions, registration, verification, zones, admin, restored);
        registration.onRoster(known -> feature(SettingsFeature.class).mergeRoster(identity.ringName(), known));
        incarnations = new Incarnations(group, parts.shared(), restored, features.clock());
        announcement = new LeaderAnnouncement(group, view, features.levels(), settings, runtime.timer(), incarnations);
        arrivalListeners = features.all().stream()
                .filter(Feature.ArrivalListener.class::isInstance)
                .map(Feature.ArrivalListener.class::cast)
                .toList();

        Candidacy notifying = new NotifyingCandidacy(group.candidacy(), registration::announceChange);
        departure = new Departure(
                group,
                notifying,
                registration::stop,
                features::hasRequesters,
                feature(ReplyFeature.class)::prepareDisconnect,
                runtime.uptimeMs());
        handlers =
                departure.watching(SystemNameGuard.guard(features.handlers())).answeringOneway();
    }

    /**
     * Opens the ring.
     *
     * @param admin the services that operators' requests need; null if the ring accepts none
     * @param store the state of this ring only; the caller closes it after the ring
     * @param guard the guard that every entry passes
     * @param openGroup opens the Raft group for the given applier; the ring owns the group
     */
    public static Ring open(
            RingSettings settings,
            RingRuntime runtime,
            @Nullable AdminAccess admin,
            StateStore store,
            EntryGuard guard,
            RestoredFlag restored,
            Function<LogApplier, RaftGroup> openGroup) {
        RingApplier applier = new RingApplier(settings.identity().ringName(), store, guard);
        RaftGroup group = openGroup.apply(applier);
        Ring ring = new Ring(group, applier, settings, runtime, admin, restored);
        applier.attach(ring, runtime);
        ring.checkAnnouncement();
        ring.readiness.readVoters();
        if (group.isLeader()) {
            ring.leaderStarted(group.term());
        }
        return ring;
    }

    /** Returns the handlers of the ring's port. */
    public HandlerTable handlers() {
        return handlers;
    }

    /** Returns the feature of this type, which provides its operations. */
    public <F extends Feature> F feature(Class<F> type) {
        return features.all().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    /** Returns the gate that requests pass before their handlers, or null without access control. */
    public @Nullable RingGate gate() {
        return features.gate();
    }

    /** Returns the listener that must be notified of the connections of the ring's port. */
    public ConnectionListener connectionListener() {
        return new ConnectionListener() {
            @Override
            public void opened(Connection connection) {}

            @Override
            public void closed(Connection connection) {
                disconnected(new RemotingEndpoint(connection));
                departure.disconnected(connection);
            }
        };
    }

    /** Handles the disconnection of a client of any protocol. */
    public void disconnected(ClientEndpoint client) {
        features.all().forEach(feature -> feature.disconnected(client));
    }

    /**
     * Returns the other replicas that must be notified of this one's clients. Returns null if the ring has one address,
     * and so shares its clients by itself.
     */
    public @Nullable ClusterNodes replicasToNotify() {
        return features.replicasToNotify();
    }

    void leaderStarted(long term) {
        registration.leading(term);
        executor.execute(() -> {
            registration.announceChange();
            departure.update();
            announcement.announce(term);
            features.all().forEach(Feature::leaderStarted);
        });
    }

    /** Ends what lasts only until the current leader's announcement is applied. */
    private void checkAnnouncement() {
        incarnations.settle();
        features.leader().update();
    }

    /**
     * Handles a newly known leader. A deposed leader stays in the routes until this point, because clients need some
     * node to send to.
     */
    void leaderKnown(RaftPeer leader) {
        if (!leader.equals(group.self())) {
            checkAnnouncement();
            registration.following();
            readiness.readVoters();
            features.all().forEach(Feature::leaderElsewhere);
            executor.execute(registration::announceChange);
            executor.execute(departure::update);
        }
    }

    void leaderLost() {
        // A node that is removed may never hear that the change was committed.
        readiness.readVoters();
        features.all().forEach(Feature::leaderLost);
    }

    void votersChanged() {
        readiness.readVoters();
        executor.execute(registration::announceChange);
    }

    /**
     * Returns the listener that passes applied changes to the features. It runs on the apply thread, so it must not
     * block.
     */
    ApplyListener applied() {
        return new ApplyListener() {
            @Override
            public void messagesArrived(String topic, int queueId, long maxOffset) {
                for (Feature.ArrivalListener feature : arrivalListeners) {
                    feature.messagesArrived(topic, queueId, maxOffset);
                }
            }

            @Override
            public void topicChanged(String name) {
                registration.topicChanged(name);
            }

            @Override
            public void topicsChanged() {
                registration.topicsChanged();
            }

            @Override
            public void settingsChanged() {
                registration.settingsChanged();
            }

            @Override
            public void leaderAnnounced(LeaderAddress address) {
                checkAnnouncement();
            }
        };
    }

    /** Registers with the nameservers, now and periodically. Must be called once the ring's port is listening. */
    public void register() {
        registration.start();
    }

    /** Handles a closed connection to a nameserver, which has therefore dropped this replica. */
    public void nameserverConnectionLost() {
        registration.connectionLost();
    }

    /**
     * Removes this replica from the routes. The future completes when all nameservers that respond in time have been
     * updated.
     */
    public CompletableFuture<Void> unregister() {
        return registration.stop();
    }

    public RaftGroup group() {
        return group;
    }

    /** Returns this node's eligibility to lead the ring. Each change is registered with the nameservers immediately. */
    public Candidacy candidacy() {
        return departure;
    }

    /** Returns the handle for taking this replica out of service at a planned stop. */
    public Departure departure() {
        return departure;
    }

    public RingView view() {
        return parts.shared();
    }

    /** Returns a new collector of the metrics of the ring's features. */
    public ServiceMetrics metrics() {
        return features.metrics();
    }

    /**
     * Passes the ring's feature level to the listener now, and again on the apply thread whenever it rises, before the
     * new level is written.
     */
    public void onLevel(IntConsumer listener) {
        parts.shared().level().watch(listener);
    }

    /** Returns whether the ring is retired. It then only replicates, so that every replica learns of that. */
    public boolean isRetired() {
        return Retirement.isRetired(group, view());
    }

    /** Returns whether a send to a topic needs the queues of other rings: to find a key's queue, or to know that a topic is new. */
    public boolean needsWholeRoute(TopicConfig topic) {
        return (ordered.flags(topic) == RingFlags.ORDERED || topic.name().equals(TopicNames.AUTO_CREATE_TEMPLATE))
                && registration.roster().members().size() > 1;
    }

    public Readiness readiness() {
        return readiness;
    }

    /** Returns the operation that commits steps on the leader, without checking rights. */
    public StepOperation steps() {
        return features.steps();
    }

    public BackupFeature backup() {
        return features.backup();
    }

    public RetentionFeature retention() {
        return features.retention();
    }

    public ArchiveFeature archive() {
        return features.archive();
    }

    /** Returns the part of the log that retention must keep until it is backed up and archived. */
    public BackupHold uploadHold() {
        return features.uploadHold();
    }

    public Budgets budgets() {
        return features.budgets();
    }

    /** Returns the nameservers with which the last registration failed, each with the reason. */
    public List<String> failingNameservers() {
        return registration.failing();
    }

    /** Returns the parts of the state. */
    RingParts parts() {
        return parts;
    }

    /** See {@link RingParts#liveBytes}. */
    public Map<Family, Long> liveBytes() {
        return parts.liveBytes();
    }

    /** Drops the index of messages whose segments were deleted; see {@link SharedState#trimIndex}. */
    public long trimIndex() {
        return parts.shared().trimIndex();
    }

    /**
     * Returns the physical offset from which delayed messages wait in the log; see {@link TimerFeature#oldestPendingOffset}.
     * A restored ring returns 0 until it has applied its log, because its snapshot may have outdated limits and retentions.
     */
    public long oldestPendingOffset() {
        return incarnations.isRestored() ? 0 : features.timers().oldestPendingOffset();
    }

    /** Transfers leadership and leaves the Raft group. Blocks for a bounded time. */
    @Override
    public void close() {
        readiness.close();
        features.all().forEach(Feature::close);
        group.close();
    }
}
