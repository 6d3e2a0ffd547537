package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.BytesValue;
import com.google.protobuf.StringValue;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.ringmq.raft.rpc.HelloExchange.CloseOnError;
import io.ringmq.raft.tls.RaftTls;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Raft server and the outgoing connections of a process, shared by its groups. */
public final class RaftTransport implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);
    private static final int CONNECT_TIMEOUT_MS = 1000;
    private static final int MAX_WAITING_CHECKS = 64;
    private static final int MAX_WAITING_COPIES = 64;
    private static final int MAX_ACCEPTED_CONNECTIONS = 256;

    private final TransportOptions options;
    private final Silence silence;
    private final Handshakes handshakes;
    private final Refusals refusals;
    private final Newcomers newcomers;
    private final MemberHosts members = new MemberHosts();
    private volatile Runnable onStranger = () -> {};
    private final EventLoopGroup loops;
    /** Not one of those above: they may wait for a copy, when a damaged entry is read on them. */
    private final EventLoopGroup copyLoops = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("raft-copy-io", true), NioIoHandler.newFactory());

    private final PatientThreads threads = new PatientThreads();
    private final ExecutorService names = Executors.newSingleThreadExecutor(new DefaultThreadFactory("raft-dns", true));
    private final BackgroundResolver resolver = new BackgroundResolver(names);
    private final ChannelGroup accepted = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final Map<Endpoint, PeerLink> links = new ConcurrentHashMap<>();
    private final Map<String, ParticipationGate> gates = new ConcurrentHashMap<>();
    /** Those of each group, and where they are checked: that takes the lock of the group's node. */
    private final Map<ReplicatorGroup, WaitingLane> replicators = new ConcurrentHashMap<>();

    private final ThreadPoolExecutor copyExecutor = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING_COPIES),
            new DefaultThreadFactory("raft-copy", true));
    private final RequestDispatcher dispatcher;
    private final Channel server;

    private RaftTransport(TransportOptions options, LongSupplier nanoClock) throws IOException {
        this.options = options;
        silence = new Silence(nanoClock);
        handshakes = new Handshakes(options.tls());
        refusals = new Refusals(nanoClock);
        newcomers = new Newcomers(refusals);
        loops = new MultiThreadIoEventLoopGroup(
                options.ioThreads(), new DefaultThreadFactory("raft-io", true), NioIoHandler.newFactory());
        dispatcher = new RequestDispatcher(options.self(), threads, options.rpcThreads(), copyExecutor, gates);
        server = listen();
        NodeManager.getInstance().addAddress(options.self());
    }

    /**
     * Listens on the port of {@code options.self()}.
     *
     * @throws IOException if the address cannot be bound
     */
    public static RaftTransport start(TransportOptions options, LongSupplier nanoClock) throws IOException {
        return new RaftTransport(options, nanoClock);
    }

    private Channel listen() throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(options.bindAddress(), options.self().getPort())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stopThreads();
            throw new IOException(
                    "cannot listen on " + options.bindAddress() + ":"
                            + options.self().getPort() + ": " + bound.cause().getMessage(),
                    bound.cause());
        }
        return bound.channel();
    }

    private void accept(Channel channel) {
        if (accepted.size() - newcomers.count() >= MAX_ACCEPTED_CONNECTIONS) {
            refusals.report(channel, MAX_ACCEPTED_CONNECTIONS + " are open");
            channel.close();
            return;
        }
        accepted.add(channel);
        newcomers.arrived(channel);
        boolean takesTls = options.tls().port() != RaftTls.Port.PLAIN;
        if (takesTls) {
            channel.pipeline().addLast(new TlsEntrance(handshakes, members, refusals, () -> onStranger.run()));
        }
        int timeoutMs = takesTls ? Handshakes.TIMEOUT_MS : HelloExchange.TIMEOUT_MS;
        channel.pipeline()
                .addLast(new HelloExchange(
                        null, timeoutMs, options.maxFrameBytes(), options.compression(), this::admitted))
                .addLast(new CloseOnError(refusals));
    }

    private FrameReader.Receiver admitted(Channel channel, Lane lane, FrameCompressor compressor) {
        newcomers.left(channel);
        return new ServerConnection(channel, lane, compressor, dispatcher);
    }

    /**
     * Runs something whenever a node is refused that the right authority vouches for, but that is in no group here. It is called
     * on an event loop and must not wait.
     */
    public void onStranger(Runnable action) {
        onStranger = action;
    }

    /**
     * Says who belongs to a group: with TLS only a certificate that names the host of such a node opens the port. What was said
     * of the group before counts no more, but open connections stay.
     */
    public void admit(String group, Collection<Endpoint> hosts) {
        members.set(group, hosts);
    }

    /** Starts to connect to a peer, ahead of its first use; nothing happens for this process itself. */
    public void connect(Endpoint peer) {
        if (!peer.equals(options.self())) {
            link(peer);
        }
    }

    /** Whether a peer can be talked to now; if not, connecting to it begins, or goes on. */
    public boolean isConnected(Endpoint peer) {
        return link(peer).isEstablished();
    }

    /** The link to a peer; it connects itself from now until the transport is closed. */
    PeerLink link(Endpoint peer) {
        PeerLink link = links.get(peer);
        if (link == null) {
            link = links.computeIfAbsent(peer, this::newLink);
            link.connect();
        }
        return link;
    }

    private PeerLink newLink(Endpoint peer) {
        Bootstrap template = template(loops);
        return new PeerLink(lane -> new PeerConnection(peer, lane, template, terms(), () -> established(peer)));
    }

    /** Connects to a peer for a copy; the caller closes it. */
    public CopyChannel openCopy(Endpoint peer) {
        return new CopyChannel(new PeerConnection(peer, Lane.COPY, template(copyLoops), terms(), () -> {}));
    }

    private PeerConnection.Terms terms() {
        return new PeerConnection.Terms(options.maxFrameBytes(), silence, handshakes, refusals, options.compression());
    }

    /** Serves copies of a group from now on. */
    public void serveCopies(String group, CopyEndpoint endpoint) {
        dispatcher.serveCopies(group, endpoint);
    }

    /** Ends {@link #serveCopies}. */
    public void endCopies(String group, CopyEndpoint endpoint) {
        dispatcher.endCopies(group, endpoint);
    }

    private Bootstrap template(EventLoopGroup threads) {
        return new Bootstrap()
                .group(threads)
                .channel(NioSocketChannel.class)
                .resolver(resolver)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS);
    }

    // A leader whose replicator to this peer has failed to start tries again at once.
    private void established(Endpoint peer) {
        PeerLink link = links.get(peer);
        if (link == null || !link.isEstablished()) {
            return;
        }
        replicators.forEach((group, lane) -> {
            try {
                lane.execute(() -> group.checkReplicator(new PeerId(peer, 0), true));
            } catch (RejectedExecutionException e) {
                LOG.debug("Replication to {} is not woken; its timer will", peer, e);
            }
        });
    }

    /** The threads for what may wait for a disk. */
    public PatientThreads patientThreads() {
        return threads;
    }

    /** The threads that move bytes, for what does not wait; rejects tasks once the transport is closed. */
    public Executor eventLoops() {
        return loops;
    }

    /** Lets connections be silent for as long as a group with this timeout needs. */
    public void allowFor(int electionTimeoutMs) {
        silence.allowFor(electionTimeoutMs);
    }

    /** Puts a gate before a group; without one its peers are let in. */
    public void addGate(String group, ParticipationGate gate) {
        gates.put(group, gate);
    }

    public void removeGate(String group) {
        gates.remove(group);
    }

    /** Whether the group of this name on this node stands for election. */
    boolean stands(String group) {
        ParticipationGate gate = gates.get(group);
        return gate == null || gate.stands();
    }

    /**
     * Asks a peer about a group.
     *
     * @return completed on an I/O thread; fails if the peer cannot be reached, or knows nothing yet
     */
    public CompletableFuture<PeerView> view(Endpoint peer, String group, long timeoutMs) {
        CompletableFuture<PeerView> asked = new CompletableFuture<>();
        try {
            link(peer).send(StringValue.of(group), new ViewCallback(asked), timeoutMs);
        } catch (RemotingException e) {
            asked.completeExceptionally(e);
        }
        return asked;
    }

    private static final class ViewCallback implements InvokeCallback {
        private final CompletableFuture<PeerView> asked;

        ViewCallback(CompletableFuture<PeerView> asked) {
            this.asked = asked;
        }

        @Override
        public void complete(@Nullable Object result, @Nullable Throwable failure) {
            try {
                if (result instanceof BytesValue answer) {
                    asked.complete(PeerView.decode(answer));
                } else {
                    asked.completeExceptionally(new IOException("no answer: " + result, failure));
                }
            } catch (IOException e) {
                asked.completeExceptionally(e);
            }
        }

        @Override
        public Executor executor() {
            return Runnable::run;
        }
    }

    void addReplicators(ReplicatorGroup group) {
        replicators.put(group, threads.lane(1, MAX_WAITING_CHECKS));
    }

    void removeReplicators(ReplicatorGroup group) {
        replicators.remove(group);
    }

    /** Breaks all connections and stops the threads. */
    @Override
    public void close() {
        NodeManager.getInstance().removeAddress(options.self());
        server.close().awaitUninterruptibly();
        links.values().forEach(PeerLink::close);
        accepted.close().awaitUninterruptibly();
        stopThreads();
    }

    private void stopThreads() {
        copyExecutor.shutdown();
        names.shutdown();
        copyLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        handshakes.close();
        resolver.close();
    }

    /**
     * Where a transport listens and how large it is.
     *
     * @param self address the other members use for this process
     * @param bindAddress local address to listen on
     * @param ioThreads event loops
     * @param rpcThreads votes, read barriers and transfers of one group that are handled at the same time
     * @param maxFrameBytes largest message accepted
     * @param tls how connections are encrypted
     */
    public record TransportOptions(
            Endpoint self,
            String bindAddress,
            int ioThreads,
            int rpcThreads,
            int maxFrameBytes,
            RaftTls tls,
            ZoneCompression compression) {}
}
