package io.ringmq.broker.grpc.transport;

import apache.rocketmq.v2.MessagingServiceGrpc;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Writes the HTTP/2 frames of a client. */
final class RawFrames {
    static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private RawFrames() {}

    static ByteBuf opening() {
        ByteBuf preface = Unpooled.buffer().writeBytes(Http2CodecUtil.connectionPrefaceBuf());
        return frame(preface, Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
    }

    static ByteBuf call(ByteBuf out, int stream, int request) {
        return request(headers(out, stream), stream, request);
    }

    static ByteBuf headers(ByteBuf out, int stream) {
        String path = "/" + MessagingServiceGrpc.getHeartbeatMethod().getFullMethodName();
        String headers = header(":method", "POST")
                + header(":scheme", "http")
                + header(":path", path)
                + header("content-type", "application/grpc")
                + header("te", "trailers");
        return frame(
                out, Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, headers.getBytes(StandardCharsets.UTF_8));
    }

    static ByteBuf request(ByteBuf out, int stream, int request) {
        return frame(
                out, Http2FrameTypes.DATA, Http2Flags.END_STREAM, stream, new byte[] {0, 0, 0, 0, 1, (byte) request});
    }

    /** Encodes an HPACK literal. */
    private static String header(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    static ByteBuf frame(ByteBuf out, int type, int flags, int stream, byte[] payload) {
        return out.writeMedium(payload.length)
                .writeByte(type)
                .writeByte(flags)
                .writeInt(stream)
                .writeBytes(payload);
    }

    static void write(Socket socket, ByteBuf bytes) {
        try {
            socket.getOutputStream().write(ByteBufUtil.getBytes(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, LOOPBACK)) {
            return socket.getLocalPort();
        }
    }
}
