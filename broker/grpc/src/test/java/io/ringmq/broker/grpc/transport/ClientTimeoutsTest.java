package io.ringmq.broker.grpc.transport;

import static io.ringmq.broker.grpc.transport.ChannelExchange.READ_TIMEOUT_MS;
import static io.ringmq.broker.grpc.transport.ChannelExchange.REQUEST_TIMEOUT_MS;
import static io.ringmq.broker.grpc.transport.RawFrames.LOOPBACK;
import static io.ringmq.broker.grpc.transport.RawFrames.call;
import static io.ringmq.broker.grpc.transport.RawFrames.frame;
import static io.ringmq.broker.grpc.transport.RawFrames.freePort;
import static io.ringmq.broker.grpc.transport.RawFrames.headers;
import static io.ringmq.broker.grpc.transport.RawFrames.opening;
import static io.ringmq.broker.grpc.transport.RawFrames.request;
import static io.ringmq.broker.grpc.transport.RawFrames.write;
import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.ServerOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The timeouts of a connection that is not read, because it has used up its time slice or its event loop is busy. */
class ClientTimeoutsTest {
    /** A request that takes a whole slice, after which its connection waits for {@link #pauseMs}. */
    private static final int EXPENSIVE = 1;

    private static final int CHEAP = 2;
    private static final MessageLite RESPONSE = HeartbeatResponse.getDefaultInstance();

    private final AtomicLong nowMs = new AtomicLong();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final EventLoops loops = new EventLoops("timeouts", 1);
    private final Socket client = new Socket();
    private volatile long pauseMs;
    private GrpcPort port;

    @BeforeEach
    void connect() throws IOException {
        int number = freePort();
        ServerOptions options = new ServerOptions("127.0.0.1", number, 100, 1, 64 << 20, 120, 1, 1);
        port = new GrpcPort(options, loops, PortTls.of(null, Clock.systemUTC()), null, nowMs::get);
        Method method = new Method(MessagingServiceGrpc.getHeartbeatMethod(), RESPONSE, 1, this::listener);
        port.start(MessagingServiceGrpc.SERVICE_NAME, List.of(method), closed -> events.add("closed"));
        client.setTcpNoDelay(true);
        client.connect(new InetSocketAddress(LOOPBACK, number));
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        port.close();
        loops.close();
    }

    @Test
    void requestThatWaitsBeyondItsTimeoutIsServed() throws InterruptedException {
        pauseMs = 2 * REQUEST_TIMEOUT_MS;

        write(client, request(call(headers(opening(), 1), 3, EXPENSIVE), 1, CHEAP));

        expect("checked", "served");
    }

    @Test
    void requestThatWaitsForFiveTimeoutsIsRefusedAsBusy() throws InterruptedException {
        pauseMs = 5 * REQUEST_TIMEOUT_MS;

        write(client, request(call(headers(opening(), 1), 3, EXPENSIVE), 1, CHEAP));

        expect("BUSY", "checked");
    }

    @Test
    void timeoutRunsAgainAfterThePause() throws InterruptedException {
        pauseMs = 2 * REQUEST_TIMEOUT_MS;
        write(client, call(call(headers(opening(), 1), 3, EXPENSIVE), 5, CHEAP));
        expect("checked", "served");

        loops.group().execute(() -> checkAfter(REQUEST_TIMEOUT_MS));

        expect("checked", "SILENT");
    }

    @Test
    void requestThatArrivesWhileTheEventLoopIsStalledIsServed() throws InterruptedException {
        write(client, call(headers(opening(), 1), 3, CHEAP));
        expect("served");

        loops.group().execute(() -> {
            write(client, request(Unpooled.buffer(), 1, CHEAP));
            checkAfter(2 * REQUEST_TIMEOUT_MS);
        });

        expect("checked", "served");
    }

    @Test
    void pausedConnectionIsNotClosedAsASlowReader() throws InterruptedException {
        pauseMs = 2 * READ_TIMEOUT_MS;
        byte[] emptyWindow = {0, (byte) Http2CodecUtil.SETTINGS_INITIAL_WINDOW_SIZE, 0, 0, 0, 0};
        ByteBuf blocked = frame(opening(), Http2FrameTypes.SETTINGS, 0, 0, emptyWindow);
        write(client, call(blocked, 1, EXPENSIVE));
        expect("checked");

        write(client, call(Unpooled.buffer(), 3, CHEAP));
        expect("served");

        loops.group().execute(() -> checkAfter(READ_TIMEOUT_MS));
        expect("checked", "closed");
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertEquals(event, events.poll(30, TimeUnit.SECONDS));
        }
    }

    private void checkAfter(long elapsedMs) {
        nowMs.addAndGet(elapsedMs);
        port.checkTimeouts();
        events.add("checked");
    }

    private Method.Listener listener(Exchange exchange) {
        return new Method.Listener() {
            @Override
            public void received(byte[] request) {
                if (request[0] == EXPENSIVE) {
                    nowMs.addAndGet(TimeSlice.SLICE_MS);
                    exchange.afterPass(() -> checkAfter(pauseMs));
                } else {
                    events.add("served");
                }
                exchange.finish(List.of(RESPONSE));
            }

            @Override
            public MessageLite refusal(Method.AbortReason reason, String text) {
                events.add(reason.name());
                return RESPONSE;
            }
        };
    }
}
