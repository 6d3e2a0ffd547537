package io.ringmq.raft.rpc;

import static io.ringmq.raft.tls.TestCertificates.context;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.util.Endpoint;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ringmq.raft.FreePorts;
import io.ringmq.raft.rpc.RaftTransport.TransportOptions;
import io.ringmq.raft.tls.RaftTls;
import io.ringmq.raft.tls.RaftTls.PortMode;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which peers a port admits, and which peers a node connects to. */
@Timeout(300)
@Tag("slow")
class TlsPortTest {

    private static final byte[] HELLO = {0x52, 0x51, 0x52, 0x46, 0, 1, 2, 0};
    private static final int MAX_FRAME_BYTES = 1 << 20;
    private static final int SILENT_CONNECTIONS = 300;

    private final List<AutoCloseable> resources = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private record Node(Endpoint self, RaftTransport transport) {

        boolean isConnected(Node other) {
            return transport.isConnected(other.self);
        }
    }

    private Node serve(String host, RaftTls tls) throws IOException {
        Node node = listen(host, tls, List.of());
        node.transport.admit("ring", List.of(new Endpoint("127.0.0.1", 1), new Endpoint("127.0.0.2", 1)));
        return node;
    }

    private Node listen(String host, RaftTls tls, List<Endpoint> admitted) throws IOException {
        Endpoint self = new Endpoint(host, FreePorts.take());
        RaftTransport transport = RaftTransport.start(
                new TransportOptions(
                        self, host, 1, 1, MAX_FRAME_BYTES, tls, ZoneCompression.forZone(""), PeerKeys.NONE),
                admitted,
                System::nanoTime);
        resources.add(transport);
        return new Node(self, transport);
    }

    private static RaftTls tls(String identity, PortMode port) {
        SSLContext fixed = context(identity);
        return new RaftTls(() -> fixed, port, port != PortMode.PLAIN);
    }

    /**
     * Returns whether the port responds to a hello.
     *
     * @param context the client's TLS context, or null for plain text
     */
    private static boolean respondsToHello(Node server, @Nullable SSLContext context, String... protocols) {
        try (Socket socket = connect(server, context)) {
            if (protocols.length > 0) {
                ((SSLSocket) socket).setEnabledProtocols(protocols);
            }
            return respondsToHello(socket);
        } catch (IOException e) {
            return false; // the server has closed the connection
        }
    }

    private static Socket connect(Node server, @Nullable SSLContext context) throws IOException {
        SocketFactory sockets = context == null ? SocketFactory.getDefault() : context.getSocketFactory();
        return sockets.createSocket(server.self.getIp(), server.self.getPort());
    }

    private static boolean respondsToHello(Socket socket) throws IOException {
        socket.getOutputStream().write(HELLO);
        return Arrays.equals(HELLO, socket.getInputStream().readNBytes(HELLO.length));
    }

    private static void until(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            CompletableFuture.runAsync(() -> {}, CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS))
                    .join();
        }
    }

    @Test
    void aPortTakesPlainTextOrTlsOrBoth() throws IOException {
        Node plain = serve("127.0.0.1", RaftTls.NONE);
        assertTrue(respondsToHello(plain, null));
        assertFalse(respondsToHello(plain, context("node1")));
        Node both = serve("127.0.0.1", tls("node0", PortMode.BOTH));
        assertTrue(respondsToHello(both, null));
        assertTrue(respondsToHello(both, context("node1")));
        Node encrypted = serve("127.0.0.1", tls("node0", PortMode.TLS));
        assertFalse(respondsToHello(encrypted, null));
        assertTrue(respondsToHello(encrypted, context("node1")));
    }

    @Test
    void theWatcherCanCloseAConnection() throws IOException {
        CompletableFuture<Runnable> watched = new CompletableFuture<>();
        CompletableFuture<Boolean> forgotten = new CompletableFuture<>();
        SSLContext identity = context("node0");
        Node server = serve("127.0.0.1", new RaftTls(() -> identity, PortMode.TLS, true, (engine, close) -> {
            watched.complete(close);
            return () -> forgotten.complete(true);
        }));
        try (Socket socket = connect(server, context("node1"))) {
            assertTrue(respondsToHello(socket));
            watched.join().run();
            assertTrue(forgotten.join());
            assertTrue(socket.getInputStream().read() < 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "foreign", "orders", "node2"})
    void onlyMembersAreAdmitted(String certificate) throws IOException {
        for (PortMode port : List.of(PortMode.BOTH, PortMode.TLS)) {
            Node server = serve("127.0.0.1", tls("node0", port));
            assertFalse(respondsToHello(server, context(certificate.isEmpty() ? null : certificate)));
            assertTrue(respondsToHello(server, context("node1")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aRemovedMemberCannotResumeItsOldSession(String protocol) throws IOException {
        Node server = serve("127.0.0.1", tls("node0", PortMode.TLS));
        SSLContext member = context("node1");
        assertTrue(respondsToHello(server, member, protocol));
        assertTrue(respondsToHello(server, member, protocol));
        server.transport.admit("ring", List.of(new Endpoint("127.0.0.1", 1)));
        assertFalse(respondsToHello(server, member, protocol));
    }

    @Test
    void configuredMembersAreAdmittedBeforeAGroupIsOpen() throws IOException {
        Node server = listen("127.0.0.1", tls("node0", PortMode.TLS), List.of(new Endpoint("127.0.0.2", 1)));
        assertTrue(respondsToHello(server, context("node1")));
        assertFalse(respondsToHello(server, context("node2")));
    }

    @Test
    void aNodeVerifiesThePeerItDialed() throws IOException {
        Node caller = serve("127.0.0.1", tls("node0", PortMode.TLS));
        Node honest = serve("127.0.0.2", tls("node1", PortMode.TLS));
        Node wrong = serve("127.0.0.2", tls("orders", PortMode.TLS));
        Node foreign = serve("127.0.0.1", tls("foreign", PortMode.TLS));
        caller.transport.connect(wrong.self);
        caller.transport.connect(foreign.self);
        until(() -> caller.isConnected(honest));
        assertFalse(caller.isConnected(wrong));
        assertFalse(caller.isConnected(foreign));
    }

    @Test
    void newCertificatesApplyToNewConnections() throws IOException {
        AtomicReference<SSLContext> identity = new AtomicReference<>(context("foreign"));
        Node server = serve("127.0.0.1", new RaftTls(identity::get, PortMode.TLS, true));
        Node caller = serve("127.0.0.2", tls("node1", PortMode.TLS));
        assertFalse(caller.isConnected(server));
        identity.set(context("node0"));
        until(() -> caller.isConnected(server));
        try (Socket open = connect(server, context("node1"))) {
            assertTrue(respondsToHello(open));
            identity.set(context("foreign"));
            assertTrue(caller.isConnected(server), "open connections stay");
            open.getOutputStream().write(new byte[1]);
        }
    }

    @Test
    void idleConnectionsDoNotLockMembersOut() throws IOException {
        Node server = serve("127.0.0.1", tls("node0", PortMode.TLS));
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < SILENT_CONNECTIONS; i++) {
                silent.add(new Socket(server.self.getIp(), server.self.getPort()));
            }
            assertTrue(respondsToHello(server, context("node1")));
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void brokenHandshakesEndTheirOwnConnectionOnly() throws IOException {
        Node server = serve("127.0.0.1", tls("node0", PortMode.BOTH));
        for (byte[] start :
                List.of(new byte[] {22}, new byte[] {22, 3, 1, 0, 5, 1, 2, 3, 4, 5}, new byte[] {22, 0, 0})) {
            try (Socket socket = new Socket(server.self.getIp(), server.self.getPort())) {
                socket.getOutputStream().write(start);
            }
        }
        assertTrue(respondsToHello(server, context("node1")));
    }

    @Test
    void aConnectionThatClosesDuringItsHandshakeIsNoRejection() {
        assertFalse(isReported(new byte[] {22}));
        assertTrue(isReported(new byte[] {22, 9, 9, 9, 9, 9}));
    }

    private static boolean isReported(byte[] beforeClosing) {
        AtomicInteger clockReadings = new AtomicInteger();
        RejectionLog log = new RejectionLog(clockReadings::incrementAndGet);
        try (TlsHandlerFactory handshakes = new TlsHandlerFactory(tls("node0", PortMode.TLS))) {
            EmbeddedChannel channel = new EmbeddedChannel(
                    new TlsDetector(handshakes, new MemberHosts(), log, () -> {}), new HelloExchange.CloseOnError(log));
            int before = clockReadings.get();
            channel.writeInbound(Unpooled.wrappedBuffer(beforeClosing));
            channel.pipeline().fireChannelInactive();
            channel.finishAndReleaseAll();
            return clockReadings.get() > before;
        }
    }
}
