package io.ringmq.remoting.transport;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the remoting protocol on a TCP port, and on others beside it.
 *
 * <p>Memory is bounded: a connection whose unanswered requests, or the server whose unanswered requests, hold too many
 * bytes is not read until half of them are answered; a peer that does not read its answers is no longer read, and is
 * closed once too many bytes wait for it. A malformed frame closes its connection only.
 */
public final class RemotingServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingServer.class);
    private static final int ACCEPT_BACKLOG = 1_024;

    private final ServerOptions options;
    private final EventLoops loops;
    private final @Nullable ServerTls tls;
    private final Dispatcher dispatcher;
    private final ConnectionContext context;
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
    private final AtomicInteger connectionCount = new AtomicInteger();
    private final ThrottledLog refusals;
    private final @Nullable ConnectionQuotas quotas;
    private final List<Channel> listening = new ArrayList<>();

    /** Hears of the answers to all supported request codes, those of the gate included. Thread-safe, and must be quick. */
    public interface Observer {
        long nowNanos();

        /** A request is answered that was read when {@link #nowNanos} gave {@code startNanos}. */
        void answered(int requestCode, Command answer, long startNanos);
    }

    /** Makes a server that is not listening yet. The event loops stay the caller's to close, after the server. */
    public RemotingServer(ServerOptions options, HandlerTable handlers, ConnectionListener listener, EventLoops loops) {
        this(options, handlers, listener, loops, null);
    }

    /** @param tls null for a server that speaks plain text only */
    public RemotingServer(
            ServerOptions options,
            HandlerTable handlers,
            ConnectionListener listener,
            EventLoops loops,
            @Nullable ServerTls tls) {
        this(options, handlers, listener, loops, tls, null);
    }

    /** @param gate null for a server that serves everybody */
    public RemotingServer(
            ServerOptions options,
            HandlerTable handlers,
            ConnectionListener listener,
            EventLoops loops,
            @Nullable ServerTls tls,
            @Nullable Gate gate) {
        this.tls = tls;
        this.options = options;
        this.loops = loops;
        dispatcher = new Dispatcher(
                handlers,
                "remoting-server-worker",
                options.workerThreads(),
                options.workerQueueCapacity(),
                gate,
                loops.throttled(LOG));
        context = new ConnectionContext(
                ConnectionLimits.of(options),
                new InFlightBytes(options.maxInFlightBytes()),
                dispatcher,
                listener,
                loops.throttled(LOG));
        refusals = loops.throttled(LOG);
        Gate.Limits limits = gate == null ? null : gate.limits();
        quotas = gate == null || limits == null ? null : new ConnectionQuotas(gate, limits);
    }

    /**
     * Starts listening. Not to be called on an event loop.
     *
     * @return the port listened on
     * @throws ConnectionFailedException if the port cannot be listened on
     */
    public synchronized int start() {
        if (!listening.isEmpty()) {
            throw new IllegalStateException("the server was started before");
        }
        return listen(options.port());
    }

    /**
     * Serves the same on one more port, with the same bounds for all. Not to be called on an event loop.
     *
     * @throws ConnectionFailedException if the port cannot be listened on
     */
    public synchronized void alsoOn(int port) {
        int unused = listen(port);
    }

    /** To be called before the start. */
    public void observe(Observer observer) {
        dispatcher.observe(observer);
    }

    public int connectionCount() {
        return connectionCount.get();
    }

    /** Requests that wait for a worker. */
    public int queuedRequests() {
        return dispatcher.queued();
    }

    private int listen(int port) {
        ChannelFuture bound = new ServerBootstrap()
                .group(loops.group())
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, ACCEPT_BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, ConnectionLimits.WATER_MARK)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(options.bindAddress(), port)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new ConnectionFailedException(
                    "cannot listen on " + options.bindAddress() + ":" + port + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        listening.add(bound.channel());
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    /** Stops listening and closes every connection, and waits for it. Idempotent. Not to be called on an event loop. */
    @Override
    public synchronized void close() {
        listening.forEach(channel -> channel.close().awaitUninterruptibly());
        connections.close().awaitUninterruptibly();
        dispatcher.close();
    }

    private void accept(Channel channel) {
        int count = connectionCount.incrementAndGet();
        channel.closeFuture().addListener(closed -> connectionCount.decrementAndGet());
        if (count > options.maxConnections()) {
            refusals.warn("Refusing " + channel.remoteAddress() + ": " + options.maxConnections()
                    + " connections are open already");
            channel.close();
            return;
        }
        ConnectionQuotas.Anonymous anonymous = quotas == null ? null : quotas.open(channel);
        if (!channel.isOpen()) {
            return;
        }
        connections.add(channel);
        if (tls != null) {
            channel.pipeline().addLast(new TlsDetector(tls, refusals));
        }
        ChannelConnection.install(loops.nextConnectionId(), channel, context, anonymous);
    }
}
