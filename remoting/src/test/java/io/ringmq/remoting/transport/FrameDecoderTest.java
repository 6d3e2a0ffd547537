package io.ringmq.remoting.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.MalformedFrameException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameDecoderTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void framesAreTheSameHoweverTheStreamIsCut(boolean allocatesAhead) {
        ByteBuf stream = Unpooled.buffer();
        List<InboundFrame> sent = new ArrayList<>();
        for (String body : List.of("", "0123456789".repeat(30), "x")) {
            Command command = Command.request(10, Map.of("a", "b")).withBody(UTF_8.encode(body));
            int start = stream.writerIndex();
            CommandCodec.encode(command, stream);
            sent.add(new InboundFrame(command, stream.writerIndex() - start));
        }
        for (int piece = 1; piece <= stream.readableBytes(); piece++) {
            assertEquals(sent, decoded(stream, piece, allocatesAhead), "pieces of " + piece);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"7fffffff00000000", "00f0000007000000", "00000006000000027b7b"})
    void aClientReadsNothingBehindAMalformedFrame(String hex) {
        ByteBuf stream = Unpooled.buffer().writeBytes(HexFormat.of().parseHex(hex));
        CommandCodec.encode(Command.request(10, Map.of()), stream);
        assertEquals(
                List.of(MalformedFrameException.class),
                decoded(stream, 1, true).stream().map(Object::getClass).toList());
    }

    private static List<Object> decoded(ByteBuf stream, int pieceBytes, boolean allocatesAhead) {
        EmbeddedChannel channel = new EmbeddedChannel(new FrameDecoder(bytes -> {}, allocatesAhead));
        for (int at = 0; at < stream.readableBytes(); at += pieceBytes) {
            channel.writeInbound(stream.copy(at, Math.min(pieceBytes, stream.readableBytes() - at)));
        }
        channel.finish();
        return List.copyOf(channel.inboundMessages());
    }
}
