package io.ringmq.broker.ring;

import io.ringmq.broker.access.AccessControl;
import io.ringmq.broker.admin.AdminAccess;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.budget.Capacity;
import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.cluster.Peers;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.config.Zones;
import io.ringmq.broker.offset.OffsetCommits;
import io.ringmq.broker.pull.PullLimits;
import io.ringmq.broker.runtime.ArchiveTarget;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.send.SendLimits;
import io.ringmq.broker.state.EncodedRecord;
import io.ringmq.broker.state.FeatureLevel;
import io.ringmq.broker.state.LeaderAddress;
import io.ringmq.broker.state.RecordType;
import io.ringmq.broker.state.Records;
import io.ringmq.broker.state.RingView;
import io.ringmq.broker.time.ActiveRings;
import io.ringmq.broker.time.Moderation;
import io.ringmq.broker.topic.AutoCreation;
import io.ringmq.broker.transaction.TransactionSettings;
import io.ringmq.broker.twin.FakeConnection;
import io.ringmq.broker.twin.FakeNameservers;
import io.ringmq.broker.twin.FakeNode;
import io.ringmq.broker.twin.ManualTimer;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.ProposalCallback;
import io.ringmq.raft.ProposalException;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.header.PullHeaders.PullMessageHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.message.DelayLevels;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.UniqueMessageIds;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.remoting.protocol.Header;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.Origin;
import io.ringmq.remoting.transport.Responder;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CommitLogOptions;
import io.ringmq.store.commitlog.Frame;
import io.ringmq.store.commitlog.FrameType;
import io.ringmq.store.disk.MemoryDisk;
import io.ringmq.store.record.ProposedRecord;
import io.ringmq.store.record.RecordReader;
import io.ringmq.store.state.MemoryStateStore;
import io.ringmq.store.state.StateStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A ring of one replica without Raft, disk or network, on a clock that the test advances. Everything runs inline. */
public final class TestRing implements AutoCloseable {
    public static final int MAX_BODY_BYTES = 64 << 10;
    public static final long MAX_DELAY_MS = 3_600_000;
    public static final long SEGMENT_BYTES = 1 << 20;
    public static final InetSocketAddress ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_911);

    private static final WaitingRequests.Bounds FEW_POLLS = new WaitingRequests.Bounds(2, 4);
    private static final RingIdentity IDENTITY = new RingIdentity("DefaultCluster", "ring-0", "n0", ADDRESS);
    public static final AdminKey ADMIN_KEY = AdminKey.of("0123456789abcdef0123456789abcdef");

    public final ManualTimer timer;
    public final FakeConnection connection = new FakeConnection(50_001);
    public final FakeNameservers nameservers = new FakeNameservers();
    public final FakeNode node = new FakeNode();
    /** Receives the origin that is charged for each later step of a request. */
    public Consumer<Origin> onResume = origin -> {};

    /** The other nodes, which are unreachable unless the test connects them. */
    public Peers peers = (address, request, timeoutMs) ->
            CompletableFuture.failedFuture(new ConnectionFailedException("no network to " + address));
    /** The amount by which the wall clock has been set forward. */
    public long setForwardMs;
    /** How much later each reading of the uptime is, as on an overloaded node. */
    public long msPerUptimeReading;
    /** The disk that holds the log. */
    public final MemoryDisk files;
    /** The ring's share of the node's heap, from which its budgets are derived. */
    public long heapBytes = 1L << 30;
    /** The ring's share of the node's disk. */
    public long diskBytes = 100L << 30;
    /** The load of the processors. It takes effect with the first entry after a pause of a quarter second. */
    public double cpuLoad;
    /** The reason why writes are refused, or null if they are accepted. */
    public @Nullable String closedBecause;

    /** True if there is space for due messages while writes are refused. */
    public boolean hasReserve = true;

    /** The usage of the disk, which is unknown by default. */
    public Supplier<@Nullable DiskUsage> disk = () -> null;

    public volatile long minFreeBytes;

    /** The value of the ring's {@link RestoredFlag}. */
    boolean restored;

    private final CallingThreadWorker worker = new CallingThreadWorker();
    private long overloadedMs;
    private final Ring ring;
    private final SoloRaftGroup group;

    public TestRing() {
        this(new AutoCreation(true, 8, true));
    }

    public TestRing(AutoCreation autoCreation) {
        this(autoCreation, null);
    }

    /** Creates a ring with users. Requests pass its gate only if a test sends them through it. */
    public TestRing(AutoCreation autoCreation, @Nullable AccessControl control) {
        this(autoCreation, DelayLevels.standard(), new ManualTimer(1_700_000_000_000L), new MemoryDisk(), control);
    }

    /** Returns a ring that holds up to a thousand long polls. */
    public static TestRing withManyPolls() {
        RingSettings settings = settings(
                IDENTITY,
                new AutoCreation(true, 8, true),
                DelayLevels.standard(),
                Zones.NONE,
                new WaitingRequests.Bounds(1_000, 1_000));
        return new TestRing(settings, new ManualTimer(1_700_000_000_000L), new MemoryDisk(), null);
    }

    /** Returns a ring that an earlier release founded, and that therefore has the oldest feature level that is served. */
    public static TestRing upgraded(@Nullable AccessControl control) {
        MemoryDisk files = new MemoryDisk();
        RingApplier applier = new RingApplier("ring-0", new MemoryStateStore());
        try (SoloRaftGroup founder = new SoloRaftGroup("ring-0", openLog(files), applier)) {
            propose(founder, Records.leaderAddress(new LeaderAddress(0, "founder", 1, "n0")));
        }
        return new TestRing(
                new AutoCreation(true, 8, true),
                DelayLevels.standard(),
                new ManualTimer(1_700_000_000_000L),
                files,
                control);
    }

    /**
     * Closes the ring, and returns one that is upgraded from a log which has the same records at an old feature level. Records
     * that the level does not know are left out.
     */
    public TestRing writtenAt(int level) {
        MemoryDisk copy = new MemoryDisk();
        try (SoloRaftGroup old =
                new SoloRaftGroup("ring-0", openLog(copy), new RingApplier("ring-0", new MemoryStateStore()))) {
            propose(old, new FeatureLevel.Raise(level).toRecord());
            for (long index = group.log().firstIndex(); index <= group.log().lastIndex(); index++) {
                Frame frame = Objects.requireNonNull(group.log().read(index));
                List<ProposedRecord> known = new ArrayList<>();
                for (RecordReader records = new RecordReader(frame.body());
                        frame.type() == FrameType.DATA && records.next(); ) {
                    if (records.type() != RecordType.FEATURE_LEVEL && RecordType.levelOf(records.type()) <= level) {
                        known.add(new EncodedRecord(
                                records.type(), records.payload().slice()));
                    }
                }
                if (!known.isEmpty()) {
                    propose(old, known.toArray(ProposedRecord[]::new));
                }
            }
        }
        close();
        return new TestRing(new AutoCreation(true, 8, true), DelayLevels.standard(), timer, copy, null);
    }

    /** Raises the feature level to the latest. */
    public void raiseLevel() {
        propose(new FeatureLevel.Raise(FeatureLevel.LATEST).toRecord());
    }

    public Budgets budgets() {
        return ring.budgets();
    }

    /** Closes the ring and reopens it with different access control. Its state is rebuilt from the log. */
    public TestRing restartedWith(AccessControl control) {
        close();
        return new TestRing(new AutoCreation(true, 8, true), DelayLevels.standard(), timer, files, control);
    }

    /** Returns one of several replicas that share a timer and have one address. They do not share a log. */
    public static TestRing behindOneAddress(int port, ManualTimer timer) {
        RingIdentity identity = new RingIdentity(
                "DefaultCluster",
                "ring-0",
                "n" + port,
                new InetSocketAddress(ADDRESS.getAddress(), port),
                "balancer:1");
        return new TestRing(
                settings(identity, new AutoCreation(true, 8, true), DelayLevels.standard()),
                timer,
                new MemoryDisk(),
                null);
    }

    /** Returns a ring with zone settings. */
    public static TestRing in(Zones zones) {
        RingSettings settings =
                settings(IDENTITY, new AutoCreation(true, 8, true), DelayLevels.standard(), zones, FEW_POLLS);
        return new TestRing(settings, new ManualTimer(1_700_000_000_000L), new MemoryDisk(), null);
    }

    private TestRing(
            AutoCreation autoCreation,
            DelayLevels delayLevels,
            ManualTimer timer,
            MemoryDisk files,
            @Nullable AccessControl control) {
        this(settings(IDENTITY, autoCreation, delayLevels), timer, files, control);
    }

    /**
     * Returns a ring that archives.
     *
     * @param state the state, which together with the files may be that of a closed ring
     * @param archive creates the target from the ring's executor; null for a node without a store
     */
    public static TestRing archiving(
            ManualTimer timer,
            MemoryDisk files,
            StateStore state,
            @Nullable Function<Executor, ArchiveTarget> archive) {
        return new TestRing(
                settings(IDENTITY, new AutoCreation(true, 8, true), DelayLevels.standard()),
                timer,
                files,
                null,
                state,
                archive,
                true);
    }

    /** Returns a ring that has not applied its log beyond its state, as after a crash until {@link SoloRaftGroup#elect}. */
    public static TestRing leaderless(ManualTimer timer, MemoryDisk files, StateStore state) {
        RingSettings settings = settings(IDENTITY, new AutoCreation(true, 8, true), DelayLevels.standard());
        return new TestRing(settings, timer, files, null, state, null, false);
    }

    private TestRing(RingSettings settings, ManualTimer timer, MemoryDisk files, @Nullable AccessControl control) {
        this(settings, timer, files, control, new MemoryStateStore(), null, true);
    }

    private TestRing(
            RingSettings settings,
            ManualTimer timer,
            MemoryDisk files,
            @Nullable AccessControl control,
            StateStore state,
            @Nullable Function<Executor, ArchiveTarget> archive,
            boolean leads) {
        this.timer = timer;
        this.files = files;

        UniqueMessageIds ids = new UniqueMessageIds(ADDRESS.getAddress(), 1, timer, new Random(1));
        RingRuntime runtime = new RingRuntime(
                new SetClock(),
                this::uptimeMs,
                timer,
                worker,
                (origin, cost, step) -> {
                    onResume.accept(origin);
                    worker.execute(step);
                },
                new Moderation(new Moderation.Limits(30, 0, 0), new ActiveRings(), () -> cpuLoad, timer::millis),
                new Random(1),
                ids,
                new Gate(),
                new Capacity(() -> heapBytes, () -> diskBytes),
                nameservers,
                new Peers() {
                    @Override
                    public CompletableFuture<Command> invoke(String address, Command request, long timeoutMs) {
                        return peers.invoke(address, request, timeoutMs);
                    }

                    @Override
                    public void disconnect(String address) {
                        peers.disconnect(address);
                    }
                },
                null,
                archive == null ? null : archive.apply(worker));
        ring = Ring.open(
                settings,
                runtime,
                new AdminAccess(ADMIN_KEY, node, control),
                state,
                EntryGuard.NONE,
                new Flag(),
                applier -> new SoloRaftGroup("ring-0", openLog(files), applier, leads));
        group = (SoloRaftGroup) ring.group();
    }

    private long uptimeMs() {
        overloadedMs += msPerUptimeReading;
        return timer.millis() + overloadedMs;
    }

    private final class Flag implements RestoredFlag {
        @Override
        public boolean isSet() {
            return restored;
        }

        @Override
        public void clear() {
            restored = false;
        }
    }

    static RingSettings settings(RingIdentity identity, AutoCreation autoCreation, DelayLevels delayLevels) {
        return settings(identity, autoCreation, delayLevels, Zones.NONE, FEW_POLLS);
    }

    private static RingSettings settings(
            RingIdentity identity,
            AutoCreation autoCreation,
            DelayLevels delayLevels,
            Zones zones,
            WaitingRequests.Bounds polls) {
        return new RingSettings(
                identity,
                autoCreation,
                delayLevels,
                new SendLimits(MAX_BODY_BYTES, 1_000, MAX_DELAY_MS),
                new PullLimits(64, 16 << 10, 64, 25_000, new PullLimits.ResponseLimits(32, 16 << 10), 1L << 30),
                zones,
                new OffsetCommits.Bounds(100, 4),
                polls,
                TransactionSettings.everyMs(30_000),
                new RetentionSettings(72, Set.of(4), Long.MAX_VALUE, new RetentionSettings.DiskRatios(75, 85, 90)),
                List.of());
    }

    /** Closes the ring and reopens it with different delay levels. Its state is rebuilt from the log. */
    public TestRing restarted(String delayLevels) {
        close();
        return new TestRing(new AutoCreation(true, 8, true), DelayLevels.parse(delayLevels), timer, files, null);
    }

    public RaftGroup group() {
        return group;
    }

    static CommitLog openLog(MemoryDisk files) {
        CommitLogOptions options =
                CommitLogOptions.defaults().withSegmentBytes(SEGMENT_BYTES).withPreallocateBytes(1 << 16);
        try {
            return CommitLog.open(files, options, Runnable::run);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes every segment except the active one. */
    public void deleteSegments() {
        CommitLog log = group.log();
        log.truncatePrefix(log.lastIndex());
        log.deleteSegmentsBefore(Long.MAX_VALUE);
    }

    public Ring ring() {
        return ring;
    }

    public RingView view() {
        return ring.view();
    }

    public RingParts parts() {
        return ring.parts();
    }

    /** Deposes the leader, without a successor. */
    public void stepDown() {
        group.stepDown();
    }

    /** Removes this replica from the ring. */
    public void leave() {
        group.leave();
    }

    /** Handles a request as the transport does, over {@link #connection}. */
    public Reply handle(Command request) {
        return handle(request, connection);
    }

    /** Handles a request as the transport does. */
    public Reply handle(Command request, FakeConnection from) {
        Reply reply = new Reply(from);
        handle(request, reply);
        return reply;
    }

    public void handle(Command request, Responder reply) {
        HandlerTable.Entry entry = Objects.requireNonNull(ring.handlers().find(request.code()));
        worker.execute(() -> {
            try {
                entry.handler().handle(request, reply);
            } catch (CommandException e) {
                reply.reply(request.reply(e.responseCode(), e.getMessage()));
            } catch (MalformedBodyException e) {
                reply.reply(request.reply(ResponseCode.INVALID_PARAMETER, e.getMessage()));
            }
        });
    }

    /**
     * Runs a task as {@link #handle} runs a request: the tasks that it starts, such as woken pops, wait until it ends.
     */
    public void onWorker(Runnable task) {
        worker.execute(task);
    }

    public Reply handle(int code, Header header) {
        return handle(Command.request(code, header));
    }

    /** Proposes records as the leader's own services do, and returns their results. */
    public List<@Nullable Object> propose(ProposedRecord... records) {
        return propose(group, records);
    }

    static List<@Nullable Object> propose(RaftGroup group, ProposedRecord... records) {
        List<@Nullable Object> outcomes = new ArrayList<>();
        group.propose(
                List.of(records),
                new ProposalCallback() {
                    @Override
                    public void applied(List<@Nullable Object> results) {
                        outcomes.addAll(results);
                    }

                    @Override
                    public void rejected(ProposalException cause) {
                        throw new AssertionError(cause);
                    }

                    @Override
                    public void unknown(ProposalException cause) {
                        throw new AssertionError(cause);
                    }
                },
                Runnable::run);
        return outcomes;
    }

    /** See {@link SoloRaftGroup#beforeNextProposal}. */
    public void beforeNextProposal(Runnable proposal) {
        group.beforeNextProposal(proposal);
    }

    /** Creates a topic. */
    public void createTopic(String topic, int queues) {
        handle(
                        RequestCode.UPDATE_AND_CREATE_TOPIC,
                        new CreateTopicHeader(topic, "TBW102", queues, queues, 6, "SINGLE_TAG", 0, false, null))
                .response(ResponseCode.SUCCESS);
    }

    /** Signs a request for this ring's node with the admin key. */
    public static Command signed(Command request, long nowMs, long nonce) {
        return ADMIN_KEY.signFor("127.0.0.1:" + ADDRESS.getPort(), request, nowMs, nonce);
    }

    /** Returns the header of a send to queue 0. */
    public static SendMessageHeader sendHeader(String topic, String properties) {
        return sendHeader(topic, 0, properties);
    }

    /** Returns the header of a send. */
    public static SendMessageHeader sendHeader(String topic, int queueId, String properties) {
        return new SendMessageHeader(
                "pg", topic, "TBW102", 4, queueId, 0, 1_700_000_000_000L, 7, properties, 0, false, null, false);
    }

    /** Sends a message to queue 0. */
    public Reply send(String topic, String body, String properties) {
        return handle(Command.request(RequestCode.SEND_MESSAGE_V2, sendHeader(topic, properties))
                .withBody(body.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the header of a pull from queue 0 that does not wait and carries its own expression. */
    public static PullMessageHeader pullHeader(String topic, long offset, String expression) {
        return new PullMessageHeader(
                "cg", topic, 0, offset, 32, PullMessageHeader.SUBSCRIPTION, 0, 0, expression, 0, "TAG", null);
    }

    /** Returns the header of a pull from queue 0 that waits. */
    public static PullMessageHeader waitingPull(String topic, long offset, String expression, long holdMs) {
        int flags = PullMessageHeader.SUBSCRIPTION | PullMessageHeader.SUSPEND;
        return new PullMessageHeader("cg", topic, 0, offset, 32, flags, 0, holdMs, expression, 0, "TAG", null);
    }

    public Reply pull(PullMessageHeader header) {
        return handle(RequestCode.PULL_MESSAGE, header);
    }

    /** Returns all messages in queue 0 of a topic. */
    public List<WireMessage> messages(String topic) {
        return messages(pull(pullHeader(topic, 0, "*")).response(ResponseCode.SUCCESS));
    }

    public static List<WireMessage> messages(Command response) {
        return MessageLayout.readAll(response.body().duplicate());
    }

    public static String text(WireMessage message) {
        return StandardCharsets.UTF_8.decode(message.body().duplicate()).toString();
    }

    private final class Gate implements WriteGate {
        @Override
        public @Nullable String refusalReason() {
            return closedBecause;
        }

        @Override
        public boolean hasReserve() {
            return hasReserve;
        }

        @Override
        public @Nullable DiskUsage disk() {
            return disk.get();
        }

        @Override
        public long minFreeBytes() {
            return minFreeBytes;
        }
    }

    /** The adjustable wall clock. */
    private final class SetClock extends Clock {
        @Override
        public long millis() {
            return timer.millis() + setForwardMs;
        }

        @Override
        public Instant instant() {
            return Instant.ofEpochMilli(millis());
        }

        @Override
        public ZoneId getZone() {
            return timer.getZone();
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }
    }

    @Override
    public void close() {
        ring.close();
    }

    /** Gives the ring a follower with a producer that receives every check of a transaction, and decides none. */
    public void addUndecidedProducer() {
        nameservers.brokers =
                Map.of("ring-0", new BrokerData("DefaultCluster", "ring-0", Map.of(1L, "n1:1"), null, false));
        peers = (address, request, timeoutMs) ->
                CompletableFuture.completedFuture(request.reply(ResponseCode.SUCCESS, null));
    }
}
