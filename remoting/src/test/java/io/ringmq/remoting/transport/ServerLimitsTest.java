package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.InFlightLimitException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.tls.TlsFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the memory that slow, silent or numerous peers take, and their effect on other clients. */
@Tag("slow")
class ServerLimitsTest {
    private static final int MIB = 1 << 20;
    private static final int TAKE = RequestCode.SEND_MESSAGE;
    private static final int READ = RequestCode.PULL_MESSAGE;
    private static final int POLL = RequestCode.POP_MESSAGE;
    private static final int UNRESERVED = 1_011;
    private static final int HOLD = 1_012;
    private static final int MAX_REQUEST_BYTES = 16 * MIB;
    private static final int MAX_UNSENT_BYTES = 24 * MIB;
    private static final int MAX_WAITING_BYTES = 256 << 10;
    private static final int FILES = 100;
    private static final int TIMEOUT_MS = 60_000;

    /** Two idle timeouts: one with ticks of 50 ms, and one that is longer than any test. */
    private static final int HASTY = 6;

    private static final int LONG_IDLE_TIMEOUT = 120_000;

    private static final Path PEM = Path.of("src/test/resources/tls");
    private static final TlsFiles CERTIFICATES =
            TlsFiles.read(PEM.resolve("server.pem"), PEM.resolve("server.key"), PEM.resolve("authority.pem"));

    private final EventLoops loops =
            TestLoops.ignoringPauses(2, new ProcessLimits(MAX_UNSENT_BYTES, MAX_WAITING_BYTES, 1 << 30, () -> FILES));
    private final EventLoops clientLoops = new EventLoops("test-client", 1);
    private final RemotingClient client = new RemotingClient(ClientOptions.defaults(), HandlerTable.EMPTY, clientLoops);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final AtomicInteger held = new AtomicInteger();
    private final AtomicLong mostUnsent = new AtomicLong();
    private final HandlerTable handlers = HandlerTable.builder()
            .on(
                    TAKE,
                    Cost.EVENT_LOOP,
                    (request, responder) -> responder.reply(request.reply(ResponseCode.SUCCESS, null)))
            .on(READ, Cost.EVENT_LOOP, this::read)
            .on(POLL, Cost.EVENT_LOOP, this::poll)
            .on(UNRESERVED, Cost.EVENT_LOOP, (request, responder) -> responder.reply(filled(request)))
            .on(HOLD, Cost.EVENT_LOOP, (request, responder) -> held.incrementAndGet())
            .on(RequestCode.LOCK_BATCH_MQ, Cost.EVENT_LOOP, (request, responder) -> held.incrementAndGet())
            .build();
    private RemotingServer server = server(LONG_IDLE_TIMEOUT);
    private int port;
    private boolean tls;

    @AfterEach
    void close() throws Exception {
        client.close();
        for (AutoCloseable each : opened) {
            each.close();
        }
        threads.shutdownNow();
        loops.close();
        clientLoops.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neverEndingFramesStayWithinTheLimitAndLetSmallRequestsPass(boolean secure) throws IOException {
        tls = secure;
        serve(LONG_IDLE_TIMEOUT);
        byte[] frame = frame(take(4 * MIB));
        for (int i = 0; i < 40; i++) {
            Socket sender = connect();
            var _ = threads.submit(() -> write(sender, frame, frame.length - 1));
        }
        until(() -> server.timesReached(ServerLimit.REQUEST_BYTES) > 0 && server.requestBytes() >= 8 * MIB);
        loops.group().forEach(l -> l.execute(() -> LockSupport.parkNanos(2_300_000_000L))); // REPRO
        assertEquals(ResponseCode.SUCCESS, call(take(30_000)).code());
        assertTrue(server.requestBytes() <= MAX_REQUEST_BYTES);
    }

    @Test
    void stalledFrameIsEvictedWithoutClosingItsConnection() throws IOException {
        serve(60);
        byte[] frame = frame(take(10 * MIB).withOpaque(5));
        Socket stalled = connect();
        write(stalled, frame, MIB);
        until(() -> server.requestBytes() > MIB);
        assertEquals(
                ResponseCode.SUCCESS,
                call(take(CommandCodec.MAX_FRAME_BYTES - 200)).code());
        Command refusal = next(stalled);
        assertEquals(List.of(ResponseCode.SYSTEM_BUSY, 5), List.of(refusal.code(), refusal.opaque()));
        stalled.getOutputStream().write(frame, MIB, frame.length - MIB);
        send(stalled, take(1), 1);
        assertEquals(ResponseCode.SUCCESS, next(stalled).code());
        until(() -> server.requestBytes() == 0);
    }

    @Test
    void aPartialFrameHasADeadline() throws IOException {
        serve(HASTY);
        Socket sender = connect();
        write(sender, frame(take(1_000)), 500);
        assertEquals(-1, sender.getInputStream().read());
        assertEquals(1, server.timesReached(ServerLimit.SLOW_SENDER));
    }

    @Test
    void listBodiesAreChargedForTheirDecodedObjects() throws IOException {
        serve(LONG_IDLE_TIMEOUT);
        byte[] frame = frame(take(MIB / 2, RequestCode.LOCK_BATCH_MQ));
        List<Socket> crowd = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            crowd.add(connect());
            write(crowd.get(i), frame, frame.length - 1);
        }
        until(() -> server.requestBytes() >= 10 * MIB);
        for (Socket member : crowd) {
            member.getOutputStream().write(0);
        }
        until(() -> held.get() + server.timesReached(ServerLimit.REQUEST_BYTES) == crowd.size());
        assertTrue(held.get() * 2 * MIB <= MAX_REQUEST_BYTES * 1.5, held + " lists were taken");
    }

    @Test
    void inFlightRequestsDoNotBlockAnotherConnection() throws IOException {
        serve(LONG_IDLE_TIMEOUT);
        for (int i = 0; i < 20; i++) {
            Socket holder = connect();
            var _ = threads.submit(() -> send(holder, take(50_000, HOLD), 40));
        }
        until(() -> server.requestBytes() >= MAX_REQUEST_BYTES);
        for (int i = 0; i < 20; i++) {
            assertEquals(ResponseCode.SUCCESS, call(take(1_000)).code());
        }
        assertTrue(server.requestBytes() < MAX_REQUEST_BYTES * 1.2);
    }

    @Test
    void requestsCountForAWhileAfterTheirConnectionCloses() throws IOException {
        serve(12);
        Socket holder = connect();
        send(holder, take(MIB, HOLD), 1);
        until(() -> held.get() == 1);
        holder.close();
        until(() -> server.connectionCount() == 0);
        assertTrue(server.requestBytes() > MIB);
        until(() -> server.requestBytes() == 0);
    }

    @Test
    void anUnexpectedBodyIsRefused() {
        serve(LONG_IDLE_TIMEOUT);
        assertEquals(ResponseCode.INVALID_PARAMETER, call(take(12 * MIB, POLL)).code());
        assertEquals(0, held.get());
    }

    @Test
    void longPollsHaveASeparateLimitWithASharePerConnection() throws IOException {
        serve(LONG_IDLE_TIMEOUT);
        List<Socket> greedy = List.of(connect(), connect(), connect());
        for (Socket each : greedy) {
            send(each, Command.request(POLL, Map.of("subscription", "x".repeat(5_000))), 30);
            assertEquals(ResponseCode.SYSTEM_BUSY, next(each).code());
        }
        until(() -> server.requestBytes() == 0);
        assertTrue(server.waitingBytes() <= MAX_WAITING_BYTES);
        int before = held.get();
        Socket bystander = connect();
        send(bystander, Command.request(POLL, Map.of()), 8);
        until(() -> held.get() == before + 8);
        for (Socket each : greedy) {
            each.close();
        }
        bystander.close();
        until(() -> server.waitingBytes() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stalledReadersStayWithinTheLimitAndLetSmallResponsesPass(boolean secure) throws IOException {
        tls = secure;
        serve(LONG_IDLE_TIMEOUT);
        // On a busy machine the first readers' requests time out waiting for memory while the kernel's buffers are
        // still filling.
        for (int readers = 0; readers < 12 || !holdsWithin(3_000, () -> server.unsentBytes() >= 15 * MIB); readers++) {
            assertTrue(readers < 36, "unsent answers do not pile up");
            send(connect(), responseOf(READ, 3 * MIB), 8);
        }
        for (int i = 0; i < 20; i++) {
            assertEquals(100_000, call(responseOf(READ, 100_000)).body().remaining());
        }
        assertTrue(mostUnsent.get() <= MAX_UNSENT_BYTES);
    }

    @Test
    void stalledReadersAreDisconnectedWhenOthersNeedTheirMemory() throws IOException {
        serve(24);
        for (int i = 0; i < 2; i++) {
            send(connect(), responseOf(READ, 8 * MIB), 2);
        }
        until(() -> server.unsentBytes() >= 16 * MIB);
        until(() -> call(responseOf(READ, CommandCodec.MAX_FRAME_BYTES - 200)).code() == ResponseCode.SUCCESS);
        assertTrue(server.timesReached(ServerLimit.SLOW_READER) > 0);
    }

    @Test
    void stalledReadersAreEventuallyDisconnectedWithoutMemoryPressure() throws IOException {
        serve(HASTY);
        send(connect(), responseOf(READ, 12 * MIB), 1);
        until(() -> server.timesReached(ServerLimit.SLOW_READER) == 1 && server.unsentBytes() == 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readersThatRequestMoreThanTheAvailableMemoryArePaced(boolean secure) throws Exception {
        tls = secure;
        serve(LONG_IDLE_TIMEOUT);
        List<Future<?>> readers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            Socket reader = connect();
            send(reader, responseOf(READ, 3 * MIB), 6);
            readers.add(threads.submit(() -> {
                for (int responses = 0; responses < 6; responses++) {
                    assertEquals(3 * MIB, next(reader).body().remaining());
                }
                return null;
            }));
        }
        for (Future<?> reader : readers) {
            reader.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        assertTrue(mostUnsent.get() <= MAX_UNSENT_BYTES);
        until(() -> server.unsentBytes() == 0 && server.requestBytes() == 0);
    }

    @Test
    void smallResponseWaitsBehindAtMostOneLargeResponse() throws IOException {
        serve(24);
        Socket reader = connect();
        send(reader, responseOf(READ, 8 * MIB), 1);
        DataInputStream in = new DataInputStream(reader.getInputStream());
        int left = in.readInt();
        for (int i = 0; i < 20; i++, left -= 100_000) {
            in.skipNBytes(100_000);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        in.skipNBytes(left);
        reader.close();

        Socket again = connect();
        send(again, responseOf(READ, MIB), 3);
        send(again, Command.request(RequestCode.HEART_BEAT, Map.of()), 1);
        assertEquals(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, next(again).code(), "the rebalance goes first");
        until(() -> server.unsentBytes() > 0);
        assertTrue(server.unsentBytes() < 2 * MIB, "nothing is read ahead");
        assertEquals(MIB, next(again).body().remaining());
    }

    @Test
    void aResponseWithoutMemoryBecomesAnErrorAndItsConnectionStaysOpen() throws IOException {
        serve(LONG_IDLE_TIMEOUT);
        Socket reader = connect();
        send(reader, responseOf(UNRESERVED, 3 * MIB), 16);
        until(() -> server.timesReached(ServerLimit.ANSWER_BYTES) > 0);
        assertTrue(server.unsentBytes() <= MAX_UNSENT_BYTES);
        List<Integer> codes = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            codes.add(next(reader).code());
        }
        assertEquals(
                List.of(ResponseCode.SUCCESS, ResponseCode.SYSTEM_ERROR),
                codes.stream().distinct().toList());
    }

    @Test
    void clientPausesSendingWhileItsPeerIsBehind() throws IOException {
        ServerSocket deaf = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        opened.add(deaf);
        List<CompletableFuture<Command>> responses = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            responses.add(client.invoke("127.0.0.1:" + deaf.getLocalPort(), take(4 * MIB), TIMEOUT_MS));
        }
        assertInstanceOf(
                InFlightLimitException.class,
                assertThrows(CompletionException.class, responses.get(11)::join).getCause());
        assertFalse(responses.get(0).isDone());
    }

    @Test
    void bulkRequestsDoNotDelayOtherRequestsToAPeer() {
        serve(LONG_IDLE_TIMEOUT);
        List<CompletableFuture<Command>> waiting = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            waiting.add(client.invokeApart("127.0.0.1:" + port, take(10 * MIB, HOLD), TIMEOUT_MS));
        }
        until(() -> held.get() == 1);
        assertEquals(ResponseCode.SUCCESS, call(take(1_000)).code());
        assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));
    }

    @Test
    void connectionsAreLimitedByOpenFilesAndSilentOnesAreEvicted() throws IOException {
        serve(LONG_IDLE_TIMEOUT);
        assertEquals(FILES, server.maxConnections());
        Socket oldest = connect();
        until(() -> server.connectionCount() == 1);
        for (int i = 1; i < FILES; i++) {
            Socket sound = connect();
            send(sound, take(1), 1);
            assertEquals(ResponseCode.SUCCESS, next(sound).code());
        }
        assertEquals(ResponseCode.SUCCESS, call(take(1)).code());
        assertEquals(-1, oldest.getInputStream().read());
        assertEquals(-1, connect().getInputStream().read());
    }

    private void read(Command request, Responder responder) {
        int bytes = Integer.parseInt(request.fields().getOrDefault("bytes", ""));
        if (responder.reserve(bytes)) {
            mostUnsent.accumulateAndGet(server.unsentBytes(), Math::max);
            responder.reply(filled(request));
            return;
        }
        responder.awaitRoom(bytes, reserved -> {
            if (reserved) {
                read(request, responder);
            } else {
                responder.reply(request.reply(ResponseCode.SYSTEM_BUSY, null));
            }
        });
    }

    private void poll(Command request, Responder responder) {
        if (responder.mayWait()) {
            held.incrementAndGet();
        } else {
            responder.reply(request.reply(ResponseCode.SYSTEM_BUSY, null));
        }
    }

    private static Command filled(Command request) {
        return request.reply(ResponseCode.SUCCESS, null)
                .withBody(new byte[Integer.parseInt(request.fields().getOrDefault("bytes", ""))]);
    }

    private static Command responseOf(int code, int bytes) {
        return Command.request(code, Map.of("bytes", Integer.toString(bytes)));
    }

    private static Command take(int bodyBytes) {
        return take(bodyBytes, TAKE);
    }

    private static Command take(int bodyBytes, int code) {
        return Command.request(code, Map.of()).withBody(new byte[bodyBytes]);
    }

    private RemotingServer server(int idleTimeoutSeconds) {
        return new RemotingServer(
                new ServerOptions("127.0.0.1", 0, 1_000, 32 * MIB, MAX_REQUEST_BYTES, idleTimeoutSeconds, 1, 10),
                handlers,
                ConnectionListener.NONE,
                loops,
                new ServerTls(CERTIFICATES, false, false));
    }

    private void serve(int idleTimeoutSeconds) {
        server = server(idleTimeoutSeconds);
        opened.add(server);
        port = server.start();
    }

    private Command call(Command request) {
        return client.invoke("127.0.0.1:" + port, request, TIMEOUT_MS).join();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        opened.add(socket);
        socket.setReceiveBufferSize(128 << 10);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return tls ? CERTIFICATES.context().getSocketFactory().createSocket(socket, "localhost", port, true) : socket;
    }

    private static byte[] frame(Command command) {
        ByteBuf out = Unpooled.buffer();
        CommandCodec.encode(command, out);
        return ByteBufUtil.getBytes(out);
    }

    private static int write(Socket socket, byte[] bytes, int length) throws IOException {
        socket.getOutputStream().write(bytes, 0, length);
        return length;
    }

    private static int send(Socket socket, Command request, int times) throws IOException {
        byte[] frame = frame(request);
        ByteBuffer frames = ByteBuffer.allocate(times * frame.length);
        while (frames.hasRemaining()) {
            frames.put(frame);
        }
        return write(socket, frames.array(), frames.capacity());
    }

    private static Command next(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return CommandCodec.decodeFrame(ByteBuffer.wrap(frame));
    }

    private static void until(BooleanSupplier condition) {
        assertTrue(holdsWithin(TIMEOUT_MS, condition), "it did not come about");
    }

    private static boolean holdsWithin(int timeoutMs, BooleanSupplier condition) {
        for (int waitedMs = 0; waitedMs < timeoutMs; waitedMs += 5) {
            if (condition.getAsBoolean()) {
                return true;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        return false;
    }
}
