package io.ringmq.broker.ring;

import io.ringmq.broker.access.AccessControl;
import io.ringmq.broker.access.AccessFeature;
import io.ringmq.broker.access.HintExchange;
import io.ringmq.broker.access.LocalAddresses;
import io.ringmq.broker.access.RingGate;
import io.ringmq.broker.access.UsersDigest;
import io.ringmq.broker.admin.AdminAccess;
import io.ringmq.broker.admin.BrokerFeature;
import io.ringmq.broker.admin.OperatorFeature;
import io.ringmq.broker.archive.ArchiveFeature;
import io.ringmq.broker.backup.BackupFeature;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.budget.Capacity;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.cluster.ClusterNodes;
import io.ringmq.broker.cluster.MemberAddresses;
import io.ringmq.broker.cluster.Peers;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.cluster.RouteWire;
import io.ringmq.broker.compaction.RowBudget;
import io.ringmq.broker.compaction.RowMaintenance;
import io.ringmq.broker.compaction.RowMessages;
import io.ringmq.broker.failover.FailoverFeature;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.forward.GrpcForwardingFeature;
import io.ringmq.broker.forward.InFlightLeaderCalls;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.group.GroupFeature;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.group.NextMessages;
import io.ringmq.broker.group.SkipNoticeWire;
import io.ringmq.broker.inspect.BacklogFeature;
import io.ringmq.broker.inspect.ExplainFeature;
import io.ringmq.broker.inspect.InspectFeature;
import io.ringmq.broker.lite.LiteBudget;
import io.ringmq.broker.lite.LiteFeature;
import io.ringmq.broker.lock.LockFeature;
import io.ringmq.broker.lookup.LookupFeature;
import io.ringmq.broker.message.MessageRecords;
import io.ringmq.broker.message.StoreClock;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.metrics.ClusterMetrics;
import io.ringmq.broker.metrics.ServiceMetrics;
import io.ringmq.broker.offset.ConsumptionRates;
import io.ringmq.broker.offset.DelayedRetryIndex;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.offset.OffsetCommits;
import io.ringmq.broker.offset.OffsetFeature;
import io.ringmq.broker.offset.OffsetRelay;
import io.ringmq.broker.offset.OffsetResetHandler;
import io.ringmq.broker.offset.OffsetWire;
import io.ringmq.broker.offset.Readership;
import io.ringmq.broker.offset.StalePositions;
import io.ringmq.broker.pop.PopFeature;
import io.ringmq.broker.pop.PopLimits;
import io.ringmq.broker.proposal.ClockFeature;
import io.ringmq.broker.proposal.FeatureLevelGuard;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.pull.PullFeature;
import io.ringmq.broker.pull.ZoneReplicas;
import io.ringmq.broker.quota.BacklogThrottle;
import io.ringmq.broker.quota.QuotaFeature;
import io.ringmq.broker.quota.Throttle;
import io.ringmq.broker.registration.RingRegistration;
import io.ringmq.broker.reply.ReplyFeature;
import io.ringmq.broker.retention.BackupHold;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.send.DeduplicationLimits;
import io.ringmq.broker.send.ParkFeature;
import io.ringmq.broker.send.SendFeature;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.ResetListener;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.table.StepOperation;
import io.ringmq.broker.table.StepResultFactory;
import io.ringmq.broker.table.TableFeature;
import io.ringmq.broker.time.RingClock;
import io.ringmq.broker.timer.TimerFeature;
import io.ringmq.broker.topic.CatalogAudit;
import io.ringmq.broker.topic.CatalogBudgets;
import io.ringmq.broker.topic.CreationPolicy;
import io.ringmq.broker.topic.GroupConfigFeature;
import io.ringmq.broker.topic.GroupExpiry;
import io.ringmq.broker.topic.HomeRings;
import io.ringmq.broker.topic.LargeResponses;
import io.ringmq.broker.topic.OrderChecks;
import io.ringmq.broker.topic.OrderMarking;
import io.ringmq.broker.topic.SettingsFeature;
import io.ringmq.broker.topic.StatisticsFeature;
import io.ringmq.broker.topic.TopicFeature;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.broker.topic.TopicTable;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.broker.transaction.TransactionFeature;
import io.ringmq.broker.verify.Verification;
import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.remoting.transport.RequestHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates a ring's features and the services that they share. A new feature must be added to {@link #all}. */
final class RingFeatures {
    private final RaftGroup group;
    private final RingParts parts;
    private final SharedState view;
    private final RingSettings settings;
    private final RingRuntime runtime;
    private final RingIdentity identity;
    private final TopicTable versions;

    private final Proposals proposals;
    private final AnnouncedLeader leader;
    private final LeaderForwarder forwarder;
    private final TopicResolver topics;
    private final LargeResponses largeResponses;
    private final StoredMessages stored;
    private final MessageRecords records;
    private final GroupMembers membership;
    private final OffsetCommits commits;
    private final FilterCompiler filters = new FilterCompiler();
    private final TrafficStats traffic;
    private final DelayedRetryIndex delayedRetries;

    private final TimerFeature timers;
    private final TransactionFeature transactions;
    private final @Nullable RingGate gate;
    private final RingServices ring;
    private final StepOperation steps;
    private final BackupFeature backup;
    private final ArchiveFeature archive;
    private final RetentionFeature retention;
    private final FailoverFeature failover;
    private final List<Feature> all;
    private final @Nullable ClusterNodes replicasToNotify;

    RingFeatures(
            RaftGroup group,
            RingParts parts,
            RingSettings settings,
            RingRuntime runtime,
            TopicTable versions,
            RingRegistration routes,
            Verification verification,
            ZoneReplicas zones,
            @Nullable AdminAccess admin,
            RestoredFlag restored) {
        this.group = group;
        this.parts = parts;
        this.view = parts.shared();
        this.settings = settings;
        this.runtime = runtime;
        this.versions = versions;
        identity = settings.identity();
        proposals = makeProposals(restored);
        leader = new AnnouncedLeader(group, view, identity);
        Peers toLeader = new InFlightLeaderCalls(leader, runtime.peers(), runtime.uptimeMs(), runtime.timer());
        forwarder = new LeaderForwarder(
                leader,
                toLeader,
                runtime.monotonicClock(),
                runtime.timer(),
                proposals::notLeading,
                new LeaderForwarder.Windows(
                        settings.send().batchWindow(), settings.send().forwardWindow()));
        membership = new GroupMembers(view, proposals.budgets(), runtime.monotonicClock(), runtime.timer());
        topics = makeTopics(admin == null ? null : admin.control());
        parts.rows()
                .resizeCaches(budgets().heapBytes(Share.KEY_CACHE), budgets().heapBytes(Share.CHANGE_CACHE));
        largeResponses = new LargeResponses(budgets());
        stored = new StoredMessages(group.log(), view, group::tryRepair, parts.timers()::waitsAt);
        records = new MessageRecords(
                identity.address(), new StoreClock(runtime.clock(), proposals.clock()), settings.delayLevels(), view);
        commits = makeCommits(toLeader);
        traffic = makeTraffic();
        view.onConsumption(new ConsumptionRates(view, traffic, group::isLeader));
        delayedRetries = new DelayedRetryIndex(
                view, stored, runtime.capacity().heapBytes().getAsLong());
        AccessFeature access = makeAccess(admin == null ? null : admin.control(), routes);
        gate = access == null ? null : access.gate();
        TopicRights rights = gate == null ? TopicRights.ALL : gate.authorizer();
        ring = new RingServices(
                identity, group, proposals, view, topics, stored, traffic, rights, makeThrottle(), forwarder, runtime);
        RowBudget rowBudget = new RowBudget(budgets(), parts.rows(), parts.waitingRows());
        timers = makeTimers(rowBudget);
        transactions = makeTransactions(rowBudget);
        replicasToNotify = forwarder.isBehindOneAddress() ? null : otherReplicas();
        backup = new BackupFeature(group, view, proposals, runtime);
        archive = new ArchiveFeature(ring, settings.retention());
        retention = makeRetention();
        membership.onSubscriptions(retention::subscribed);
        all = new ArrayList<>(List.of(makeClock(), backup, archive, retention));
        all.addAll(List.of(
                access == null ? AccessFeature.DISABLED : access, timers, transactions, new GrpcForwardingFeature()));
        ReplyFeature replies = makeReplies();
        SendFeature sends = makeSends(replies, rowBudget, addLiteTopics());
        steps = makeSteps(sends, rowBudget);
        addMessaging(replies, sends, zones);
        failover = new FailoverFeature(ring, membership, parts.watched(), parts.ordered(), routes, settings.polling());
        all.add(failover);
        addTools(routes, verification, admin);
        parts.deletions().listen(this::forget);
    }

    private RetentionFeature makeRetention() {
        return new RetentionFeature(
                ring,
                settings.retention(),
                new RetentionFeature.Sources(
                        membership.consumers(),
                        archive.policy(),
                        parts.lite().view(),
                        timers::deferredFrom,
                        this::uploadHold,
                        otherReplicas().fanOut(),
                        (cost, handler) -> OffsetWire.afterCommits(commits, runtime.workers(), cost, handler)));
    }

    /** Returns the part of the log that retention must keep until it is backed up and archived. */
    BackupHold uploadHold() {
        return backup.hold().and(archive.hold());
    }

    private RequestHandler afterCommits(RequestHandler survey) {
        return OffsetWire.afterCommits(commits, runtime.workers(), Cost.SURVEY, survey);
    }

    private TrafficStats makeTraffic() {
        return TrafficStats.startingNow(
                runtime.clock(),
                runtime.monotonicClock(),
                runtime.capacity().heapBytes().getAsLong(),
                used -> budgets().borrowHeap(Share.ACTIVITY, used));
    }

    private OffsetCommits makeCommits(Peers toLeader) {
        StalePositions stale = new StalePositions(view, proposals.clock(), membership.consumers()::isBroadcasting);
        OffsetRelay relay = new OffsetRelay(
                leader,
                toLeader,
                runtime.timer(),
                settings.offsets(),
                stale::epochAtFollower,
                runtime.moderation()::isSaturated);
        return new OffsetCommits(
                proposals,
                view,
                stale,
                topics,
                relay,
                runtime.timer(),
                topics.creations().catalogBudgets(),
                settings.offsets());
    }

    private void forget(Set<String> deletedTopics, Set<String> deletedGroups) {
        traffic.deleted(deletedTopics, deletedGroups);
        budgets().keysDeleted(deletedTopics);
        budgets().keysDeleted(deletedGroups);
    }

    private Proposals makeProposals(RestoredFlag restored) {
        Capacity capacity = runtime.capacity().ofSmallest(group.membership().introductions());
        FeatureLevelGuard levels = new FeatureLevelGuard(group, view);
        RingClock clock = new RingClock(group::isLeader, view, runtime.clock(), runtime.uptimeMs());
        return new Proposals(
                group, clock, runtime.gate(), new Budgets(capacity, runtime.uptimeMs()), levels, restored::isSet);
    }

    private @Nullable AccessFeature makeAccess(@Nullable AccessControl control, RingRegistration routes) {
        RingGate.Clients clients = new RingGate.Clients(membership, new LocalAddresses(identity, group.self()));
        if (control == null) {
            return null;
        }
        HintExchange others = new HintExchange(identity, group, leader, routes::announce, routes::roster, runtime);
        AccessFeature access = new AccessFeature(
                identity,
                group,
                proposals,
                new AccessFeature.State(parts.users(), parts.hints(), view::featureLevel),
                control,
                clients,
                others,
                runtime);
        access.gate().authorizer().noteDenialsIn(traffic.consumers());
        return access;
    }

    private TopicResolver makeTopics(@Nullable AccessControl control) {
        CatalogAudit audit = new CatalogAudit(identity.ringName(), control == null ? null : control.audit());
        view.watch(audit);
        CatalogBudgets costs = new CatalogBudgets(budgets(), view.sizes());
        return new TopicResolver(
                view,
                new CreationPolicy(
                        identity, view, settings.autoCreation(), costs, audit, membership.consumers()::subscribing));
    }

    private ReplyFeature makeReplies() {
        return new ReplyFeature(
                identity,
                settings.send(),
                view,
                membership,
                MemberAddresses.of(group, identity.ringName()),
                ring.throttle(),
                runtime);
    }

    private Throttle makeThrottle() {
        return new Throttle(
                parts.quotas(),
                settings.polling().inTotal(),
                runtime.monotonicClock(),
                runtime.timer(),
                runtime.workers(),
                new BacklogThrottle(group, traffic, runtime.clock()));
    }

    private TimerFeature makeTimers(RowBudget rows) {
        return new TimerFeature(
                ring, parts.timers(), records, rows, settings.send().maxDelayMs());
    }

    private ClockFeature makeClock() {
        return new ClockFeature(
                proposals, () -> group.membership().view().progress(), runtime.timer(), runtime.executor());
    }

    private ClusterNodes otherReplicas() {
        return ClusterNodes.ofRing(identity, runtime.nameservers(), runtime.peers(), runtime.monotonicClock())
                .at(MemberAddresses.of(group, identity.ringName()));
    }

    private TransactionFeature makeTransactions(RowBudget rows) {
        return new TransactionFeature(
                ring,
                parts.transactions(),
                records,
                rows,
                new TransactionFeature.ProducerConnections(
                        membership.producers(), otherReplicas().fanOut()),
                settings.transactions());
    }

    /** Adds the feature of lite topics, and returns their budget. */
    private LiteBudget addLiteTopics() {
        LiteBudget budget = new LiteBudget(budgets(), parts.lite());
        all.add(new LiteFeature(
                ring, parts.lite(), budget, membership.consumers(), parts.pops().lite()::count));
        return budget;
    }

    private SendFeature makeSends(ReplyFeature replies, RowBudget rows, LiteBudget lite) {
        return new SendFeature(
                ring,
                settings.send(),
                parts.locks(),
                timers.later(),
                new DeduplicationLimits(parts.sent(), parts.producers(), proposals.budgets()),
                rows,
                lite,
                (topic, bytes, properties) -> {
                    archive.indexBudget().requireSpace(topic.name());
                    retention.requireSpace(topic, bytes, properties);
                },
                transactions::half,
                replies::trackingRequesters);
    }

    /** Adds the maintenance of rows, and returns the operation that writes them. */
    private StepOperation makeSteps(SendFeature sends, RowBudget budget) {
        RowMessages messages = new RowMessages(records, runtime.uniqueIds());
        all.add(new RowMaintenance(proposals, view, parts.rows(), budget, messages, runtime));
        return new StepOperation(
                proposals,
                view,
                topics,
                sends,
                messages,
                budget,
                topics.creations().catalogBudgets(),
                new StepResultFactory(identity.address(), traffic));
    }

    private void addMessaging(ReplyFeature replies, SendFeature sends, ZoneReplicas zones) {
        PullFeature pulls =
                new PullFeature(ring, membership, commits, filters, settings.pull(), zones, settings.polling());
        all.add(replies);
        all.add(pulls);
        all.add(sends);
        all.add(new TableFeature(ring, parts.rows().view(), steps, settings.polling()));
        PopFeature pops = new PopFeature(
                ring,
                parts.pops(),
                parts.lite(),
                records,
                membership,
                filters,
                PopLimits.like(settings.pull()),
                settings.polling());
        all.add(pops);
        addGroups(pulls, pops);
    }

    private MessageCounts counts() {
        return new MessageCounts(view, delayedRetries, new Readership(view, membership.consumers()::readers));
    }

    private NextMessages nextMessages() {
        return new NextMessages(view, stored, filters, membership.consumers(), parts.locks());
    }

    private void addGroups(PullFeature pulls, PopFeature pops) {
        OffsetResetHandler.Arrivals arrivals = (topic, queueId, maxOffset) -> {
            pulls.messagesArrived(topic, queueId, maxOffset);
            pops.messagesArrived(topic, queueId, maxOffset);
        };
        SkipNoticeWire notices = new SkipNoticeWire(ring, parts.locks(), membership.consumers());
        all.add(new ParkFeature(
                ring, records, commits, this::nextMessages, parts.lite().view(), parts.pops(), arrivals, notices));
        all.add(new OffsetFeature(
                ring,
                largeResponses,
                versions,
                membership.consumers()::topics,
                membership.consumers()::requestedStart,
                commits,
                arrivals,
                this::counts));
        all.add(new LockFeature(group, proposals, parts.locks(), commits, forwarder, runtime));
        all.add(new GroupFeature(
                ring, membership, commits, filters, forwarder.isBehindOneAddress() ? otherReplicas() : null));
        view.onReset(resetListener(pulls, notices));
        all.add(new BrokerFeature(group, traffic, pulls::waiting, parts.timers()::pending, runtime));
    }

    private ResetListener resetListener(PullFeature pulls, SkipNoticeWire notices) {
        boolean oneAddress = forwarder.isBehindOneAddress();
        boolean followersHoldPulls = oneAddress || settings.zones().areConfigured();
        return (reset, skips) -> {
            if (group.isLeader()) {
                traffic.consumers().reset(reset.group(), reset.topic(), reset.queueId());
            }
            // Without one address, a consumer is connected to every replica, and must be told only once.
            if (skips && (oneAddress || group.isLeader())) {
                notices.skipped(reset);
            }
            if (followersHoldPulls) {
                pulls.messagesArrived(reset.topic(), reset.queueId(), Long.MAX_VALUE);
            }
        };
    }

    private void addTools(RingRegistration routes, Verification verification, @Nullable AdminAccess admin) {
        HomeRings homes =
                new HomeRings(identity.ringName(), routes, routes::roster, new RouteWire(runtime.nameservers()));
        all.add(new OrderMarking(proposals, view, parts.ordered(), homes, runtime));
        all.add(new TopicFeature(
                proposals,
                view,
                topics.creations(),
                versions,
                homes,
                new OrderChecks(
                        view,
                        parts.ordered(),
                        membership.consumers()::subscribing,
                        parts.locks()::holdsLocks,
                        topic -> traffic.storedPerSecond(topic) > 0),
                commits::flush,
                archive.policy(),
                !forwarder.isBehindOneAddress()));
        all.add(new GroupConfigFeature(proposals, view, topics.creations(), versions, routes));
        all.add(new GroupExpiry(
                proposals,
                view,
                topics.creations(),
                name -> !membership.consumers().members(name).isEmpty(),
                timers::oldestPendingOffset,
                runtime));
        all.add(new SettingsFeature(
                proposals,
                view,
                routes,
                settings.autoCreation(),
                topics.creations(),
                () -> ShownSettings.of(group, settings, view.changedSettings())));
        all.add(new StatisticsFeature(identity, view, largeResponses, traffic, this::afterCommits, runtime.clock()));
        all.add(new QuotaFeature(proposals, parts.quotas(), ring.throttle()));
        all.add(new LookupFeature(ring, membership));
        all.add(new BacklogFeature(
                ring,
                parts.timers(),
                parts.transactions(),
                membership.consumers(),
                archive.policy(),
                retention::startAtLimit,
                this::counts,
                this::afterCommits));
        all.add(new InspectFeature(
                ring,
                parts.timers(),
                parts.transactions(),
                membership.consumers(),
                this::counts,
                archive.policy(),
                retention,
                settings.effective()));
        addExplanations();
        all.add(new OperatorFeature(ring, verification, leader, admin, backup, archive, retention));
    }

    private void addExplanations() {
        ExplainFeature explanations = new ExplainFeature(
                ring,
                new ExplainFeature.Sources(
                        membership,
                        parts.pops(),
                        parts.lite().view(),
                        parts.pops().lite(),
                        parts.locks(),
                        filters,
                        this::counts,
                        this::nextMessages,
                        archive,
                        retention,
                        parts.transactions(),
                        failover::pauses));
        parts.deletions().listen(explanations::deleted);
        all.add(explanations);
    }

    /** Returns the handlers of all features. */
    HandlerTable handlers() {
        FeatureHandlers table = new FeatureHandlers(forwarder::forward, proposals::notLeading, runtime);
        all.forEach(feature -> feature.register(table));
        return failover.servingWatchQueues(table.build());
    }

    /** Returns every feature, each once. */
    List<Feature> all() {
        return all;
    }

    @Nullable
    RingGate gate() {
        return gate;
    }

    @Nullable
    ClusterNodes replicasToNotify() {
        return replicasToNotify;
    }

    /** Returns the operation that commits steps on the leader. */
    StepOperation steps() {
        return steps;
    }

    ArchiveFeature archive() {
        return archive;
    }

    RetentionFeature retention() {
        return retention;
    }

    BackupFeature backup() {
        return backup;
    }

    TimerFeature timers() {
        return timers;
    }

    FeatureLevelGuard levels() {
        return proposals.levels();
    }

    AnnouncedLeader leader() {
        return leader;
    }

    RingClock clock() {
        return proposals.clock();
    }

    boolean hasRequesters() {
        return membership.hasRequesters();
    }

    Budgets budgets() {
        return proposals.budgets();
    }

    ServiceMetrics metrics() {
        return new ServiceMetrics(
                view,
                traffic,
                membership,
                parts.timers(),
                parts.transactions(),
                this::counts,
                parts.rows().view(),
                parts.lite().view(),
                budgets(),
                ring.throttle(),
                backup,
                archive,
                retention,
                runtime.moderation(),
                new ClusterMetrics(identity.ringName(), view, new UsersDigest(parts.users())::value));
    }
}
