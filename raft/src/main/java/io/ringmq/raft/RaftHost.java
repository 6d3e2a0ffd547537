package io.ringmq.raft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.ringmq.raft.JRaftMembership.NewVoter;
import io.ringmq.raft.RaftStartException.StateMismatchException;
import io.ringmq.raft.install.CopySource;
import io.ringmq.raft.install.Installer;
import io.ringmq.raft.install.NodeCopyTarget;
import io.ringmq.raft.install.PeerRepair;
import io.ringmq.raft.install.ReplicaCopy;
import io.ringmq.raft.rpc.GroupNode;
import io.ringmq.raft.rpc.RaftTransport;
import io.ringmq.raft.rpc.RaftTransport.TransportOptions;
import io.ringmq.raft.rpc.TransportNodeOptions;
import io.ringmq.raft.snapshot.Manifest.Members;
import io.ringmq.raft.snapshot.SnapshotOptions;
import io.ringmq.raft.snapshot.SnapshotOptions.InstallOptions;
import io.ringmq.raft.stats.GroupStats;
import io.ringmq.raft.storage.BootSnapshot;
import io.ringmq.raft.storage.GroupStorage;
import io.ringmq.raft.storage.OriginFile;
import io.ringmq.store.Chores;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.FlushMode;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft side of a process: one server and one set of connections for all its groups.
 */
public final class RaftHost implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);
    private static final int BACKGROUND_THREADS = 2;
    private static final int WATCH_THREADS = 2;
    private static final int FORCE_EVERY_MS = 500;
    private static final int SNAPSHOT_CHECK_MS = 1000;
    private static final int INTRODUCTIONS_MS = 2000;

    static {
        NodeSettings.letPoolsGrow();
    }

    private final RaftHostOptions options;
    private final RaftTransport transport;
    private final ScheduledExecutorService background;
    /** Of its own: the background may be waiting for the very disk that is to be noticed. */
    private final ScheduledExecutorService watches;

    private final ScheduledExecutorService snapshotWork;
    private final List<JRaftGroup> groups = new CopyOnWriteArrayList<>();
    private final MemberNews news;

    private RaftHost(RaftHostOptions options, RaftTransport transport) {
        this.options = options;
        this.transport = transport;
        background =
                new ScheduledThreadPoolExecutor(BACKGROUND_THREADS, new DefaultThreadFactory("raft-background", true));
        watches = new ScheduledThreadPoolExecutor(WATCH_THREADS, new DefaultThreadFactory("raft-watch", true));
        snapshotWork = new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("raft-snapshot", true));
        news = new MemberNews(options.self(), background);
        transport.onStranger(news::ask);
    }

    /**
     * Starts to listen.
     *
     * @throws RaftStartException if the address cannot be bound
     */
    public static RaftHost start(RaftHostOptions options) {
        TransportOptions transport = new TransportOptions(
                JRaftPeers.endpoint(options.self()),
                options.bindAddress(),
                options.ioThreads(),
                options.rpcThreads(),
                options.maxFrameBytes(),
                options.tls(),
                options.compression());
        try {
            return new RaftHost(options, RaftTransport.start(transport, System::nanoTime));
        } catch (IOException e) {
            throw new RaftStartException("Raft server " + options.self() + ": " + e.getMessage(), e);
        }
    }

    /** Opens a group that takes no snapshots; see {@link #open(RaftGroupOptions, LogApplier, SnapshotOptions)}. */
    public RaftGroup open(RaftGroupOptions group, LogApplier applier) {
        return openGroup(group, applier, null, false);
    }

    /**
     * Opens a group from its files, or as a new member of a new group. Returns once the log is recovered; a leader is
     * elected later.
     *
     * @throws StateMismatchException if the applier's state and the log do not fit together
     * @throws RaftStartException if the files or the options do not allow a safe start
     */
    public RaftGroup open(RaftGroupOptions group, LogApplier applier, SnapshotOptions snapshots) {
        return openGroup(group, applier, snapshots, false);
    }

    /** Joins a group without snapshots; see {@link #join(RaftGroupOptions, LogApplier, SnapshotOptions)}. */
    public RaftGroup join(RaftGroupOptions group, LogApplier applier) {
        return openGroup(group, applier, null, true);
    }

    /**
     * Opens a group from its files, or as a node that has nothing and waits to be {@linkplain GroupMembership#addLearner
     * added}. Until then it calls no election and has no leader.
     *
     * @throws RaftStartException as {@link #open}
     */
    public RaftGroup join(RaftGroupOptions group, LogApplier applier, SnapshotOptions snapshots) {
        return openGroup(group, applier, snapshots, true);
    }

    private RaftGroup openGroup(
            RaftGroupOptions group, LogApplier applier, @Nullable SnapshotOptions snapshots, boolean joins) {
        if (!group.members().contains(options.self())) {
            throw new RaftStartException("group " + group.name() + ": this node, " + options.self()
                    + ", is not among the members " + group.members());
        }
        NodeSettings.registerThreadPool(group.name(), transport.eventLoops());
        admit(group, List.of());
        transport.allowFor(group.timing().electionTimeoutMs());
        GroupStats stats = GroupStats.startingNow(
                Clock.systemUTC(), System::nanoTime, group.timing().electionTimeoutMs());
        GroupFiles files =
                GroupFiles.open(group, background, options.guards().bootId(), System::nanoTime, repair(group), stats);
        long appliedIndex = applier.appliedIndex();
        long bootIndex = BootSnapshot.index(
                appliedIndex, snapshots == null ? null : snapshots.files().newest());
        CommitLog log = files.log();
        if (bootIndex > log.lastIndex() || bootIndex < log.firstIndex() - 1) {
            StateMismatchException mismatch = new StateMismatchException(group.name(), appliedIndex, log);
            files.close();
            throw mismatch;
        }
        if (group.members().size() == 1 && !joins) {
            followAddress(group, files, snapshots);
        }
        return start(group, applier, files, snapshots, bootIndex, joins);
    }

    private void followAddress(RaftGroupOptions group, GroupFiles files, @Nullable SnapshotOptions snapshots) {
        try {
            UnsafeRecovery.followAddress(
                    group.name(),
                    options.self(),
                    files,
                    snapshots == null ? null : snapshots.files().newest());
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }

    private PeerRepair repair(RaftGroupOptions group) {
        PeerRepair repair = new PeerRepair(
                group.name(), JRaftPeers.endpoint(options.self()), transport::openCopy, System::nanoTime);
        group.members().forEach(member -> repair.named(JRaftPeers.endpoint(member)));
        return repair;
    }

    private GroupStorage.Listener storageListener(
            RaftGroupOptions group, JRaftGroup opened, Leadership leadership, GroupFiles files) {
        Consumer<Throwable> failed = cause -> {
            leadership.failed(cause);
            // On another thread: this one may hold what JRaft needs to stop.
            var unused = ThreadPoolsFactory.runInThread(group.name(), () -> opened.fail(cause));
        };
        PeerRepair repair = files.repair();
        return new GroupStorage.Listener(
                failed,
                members -> named(group, repair, members),
                files.writes(),
                read -> repair.reading(files.log(), read));
    }

    /** These are the members now. */
    private void named(RaftGroupOptions group, PeerRepair repair, List<Endpoint> members) {
        admit(group, members);
        members.forEach(member -> {
            repair.named(member);
            transport.connect(member);
        });
    }

    /** Those of the settings are let in, too: a node that was away, or waits to be added, may know no others. */
    private void admit(RaftGroupOptions group, List<Endpoint> named) {
        transport.admit(
                group.name(),
                Stream.concat(named.stream(), group.members().stream().map(JRaftPeers::endpoint))
                        .toList());
    }

    private RaftGroup start(
            RaftGroupOptions group,
            LogApplier applier,
            GroupFiles files,
            @Nullable SnapshotOptions snapshotOptions,
            long bootIndex,
            boolean joins) {
        Leadership leadership = new Leadership(group.name(), options.self(), applier, files.stats());
        NodeImpl node = new GroupNode(
                group.name(),
                JRaftPeers.peerId(options.self()),
                files.meta()::term,
                files.stats().leaders(),
                System::nanoTime);
        GroupSnapshots snapshots =
                new GroupSnapshots(group.name(), node, files, snapshotOptions, bootIndex, snapshotWork);
        GroupLifecycle lifecycle = new GroupLifecycle(group, node, files, snapshots, this::closed);
        var nodeOptions = NodeSettings.nodeOptions(group, transport);
        PeerContact contact = contact(group, node, nodeOptions, files.log());
        OriginFile origin = origin(group, files);
        Supplier<@Nullable Members> members = () -> BootSnapshot.latest(files.log(), snapshots.newest());
        Participation participation =
                participation(group, new Participation.Replica(files, origin, members), node, contact, joins);
        JRaftGroup opened = new JRaftGroup(group, node, leadership, lifecycle, contact, participation);
        nodeOptions.setInitialConf(JRaftPeers.configuration(participation.founders()));
        NewVoter newVoter = new NewVoter(node, options.self(), lifecycle::term);
        nodeOptions.setFsm(new LogStateMachine(
                applier,
                files.gate(),
                leadership,
                snapshots,
                nodeOptions.notices(),
                () -> background.execute(newVoter::votersChanged)));
        GroupStorage storage = new GroupStorage(
                files.log(),
                files.meta(),
                files.gate(),
                bootIndex,
                snapshots::newest,
                storageListener(group, opened, leadership, files));
        nodeOptions.setServiceFactory(storage);
        nodeOptions.entries(storage);
        group.members().forEach(peer -> transport.connect(JRaftPeers.endpoint(peer)));
        transport.addGate(group.name(), participation);
        named(group, files.repair(), known(members.get(), participation.founders()));
        lifecycle.start(nodeOptions);
        nodeOptions.started();
        lifecycle.atClose(participation::stop);
        participation.start();
        lifecycle.doing(Chores.every(background, "asking the members", INTRODUCTIONS_MS, contact.introductions()::ask));
        tellOfOtherMembers(group, opened.membership().voters());
        if (group.log().flushMode() == FlushMode.ASYNC) {
            lifecycle.doing(
                    Chores.every(background, "forcing the log", FORCE_EVERY_MS, () -> files.force(opened::fail)));
        }
        if (snapshotOptions != null) {
            GroupCopies copies = copies(group, node, files, snapshots, snapshotOptions);
            snapshots.schedule(snapshotOptions, copies, SNAPSHOT_CHECK_MS, System::nanoTime);
            copies.serve();
        }
        groups.add(opened);
        news.about(group, opened.membership(), contact, known -> admit(group, known));
        return opened;
    }

    private PeerContact contact(
            RaftGroupOptions group, NodeImpl node, TransportNodeOptions nodeOptions, CommitLog log) {
        return new PeerContact(
                group.name(),
                transport,
                nodeOptions,
                log,
                background,
                contact -> new MemberIntroductions(
                        group.name(),
                        options.guards(),
                        () -> others(group, node),
                        contact::views,
                        nodeOptions.notices()));
    }

    /** By the log, or by the settings while that names nobody. */
    private List<RaftPeer> others(RaftGroupOptions group, NodeImpl node) {
        Configuration members = node.getCurrentConf();
        Stream<RaftPeer> all = members == null || members.isEmpty()
                ? group.members().stream()
                : Stream.concat(members.getPeers().stream(), members.getLearners().stream())
                        .map(JRaftPeers::of);
        return all.filter(peer -> !peer.equals(options.self())).toList();
    }

    /** The members before the log tells of them, which it may not do any more after a snapshot. */
    private static List<Endpoint> known(@Nullable Members latest, List<RaftPeer> founders) {
        return latest == null
                ? founders.stream().map(JRaftPeers::endpoint).toList()
                : Stream.concat(latest.voters().stream(), latest.learners().stream())
                        .map(peer -> PeerId.parsePeer(peer).getEndpoint())
                        .toList();
    }

    private Participation participation(
            RaftGroupOptions group, Participation.Replica replica, NodeImpl node, PeerContact contact, boolean joins) {
        Guards guards = options.guards();
        return new Participation(
                new ParticipationRule(options.self(), replica.origin().directory(), group.members(), joins),
                replica,
                node,
                new LeaderEligibility(guards.watch(), group.timing().electionTimeoutMs(), guards.ineligibility()),
                contact,
                new Participation.Rhythm(watches, background, guards.watch().everyMs(), System::nanoTime));
    }

    private GroupCopies copies(
            RaftGroupOptions group,
            NodeImpl node,
            GroupFiles files,
            GroupSnapshots snapshots,
            SnapshotOptions snapshotOptions) {
        CommitLog log = files.log();
        LongSupplier term = files.meta()::term;
        Runnable take = () -> {
            var unused = snapshots.take();
        };
        CopySource source =
                new CopySource(group.name(), log, snapshotOptions.files(), take, files.repair(), System::nanoTime);
        NodeCopyTarget target = new NodeCopyTarget(node, log, term);
        InstallOptions install = snapshotOptions.install();
        ReplicaCopy attempts = new ReplicaCopy(
                group.name(),
                target,
                group.log(),
                install,
                new ReplicaCopy.Means(transport::openCopy, background, System::nanoTime));
        Runnable ready = install == null ? () -> {} : install.ready();
        return new GroupCopies(
                node, term, source, new Installer(group.name(), target, term, attempts, ready), transport);
    }

    private static OriginFile origin(RaftGroupOptions group, GroupFiles files) {
        try {
            return OriginFile.open(group.disk(), UUID::randomUUID);
        } catch (IOException e) {
            files.close();
            throw new RaftStartException("group " + group.name() + ": cannot open raft-origin: " + e.getMessage(), e);
        }
    }

    private void closed(JRaftGroup group) {
        transport.removeGate(group.name());
        news.end(group.name());
        groups.remove(group);
    }

    private static void tellOfOtherMembers(RaftGroupOptions group, List<RaftPeer> voters) {
        if (!voters.isEmpty() && !Set.copyOf(voters).equals(Set.copyOf(group.members()))) {
            LOG.info(
                    "Group {} has the voters {} by its log; the members it was told of, {}, only count for a new group",
                    group.name(),
                    voters,
                    group.members());
        }
    }

    /** Closes the groups, each in order, then the server. */
    @Override
    public void close() {
        groups.forEach(JRaftGroup::close);
        stop();
    }

    /** Goes down as a killed process does: connections break first, then everything stops where it is. */
    void kill() {
        transport.close();
        groups.forEach(JRaftGroup::kill);
        stop();
    }

    private void stop() {
        transport.close();
        background.shutdown();
        watches.shutdown();
        snapshotWork.shutdown();
    }
}
