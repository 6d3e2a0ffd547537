package io.ringmq.chaos.greedy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Status;
import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrpcLineTest {
    @Test
    void aLineReadsTheStatusOnEitherThread() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(loopback, 0))
                .addService(new Busy())
                .build()
                .start();
        String address = loopback.getHostAddress() + ":" + server.getPort();
        try (GrpcLine pooled = new GrpcLine(address, null);
                GrpcLine direct = new GrpcLine(address, null, Runnable::run)) {
            for (GrpcLine line : List.of(pooled, direct)) {
                GrpcLine.Answer answer = line.ask(
                                MessagingServiceGrpc.getHeartbeatMethod(), "c", ByteString.EMPTY, 60_000)
                        .join();

                assertEquals(Code.TOO_MANY_REQUESTS, answer.code(), answer.describe());
            }
        } finally {
            server.shutdownNow();
        }
    }

    private static final class Busy extends MessagingServiceGrpc.MessagingServiceImplBase {
        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> answers) {
            answers.onNext(HeartbeatResponse.newBuilder()
                    .setStatus(Status.newBuilder().setCode(Code.TOO_MANY_REQUESTS))
                    .build());
            answers.onCompleted();
        }
    }
}
