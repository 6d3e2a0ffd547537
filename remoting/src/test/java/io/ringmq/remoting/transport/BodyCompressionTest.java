package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.MalformedFrameException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BodyCompressionTest {
    /** The link takes a second for this body. */
    private static final byte[] TEXT = "{\"paid\":1}".repeat(10_000).getBytes(StandardCharsets.UTF_8);

    private final List<Command> received = new ArrayList<>();
    private final SimulatedLink link = new SimulatedLink(
            800,
            HandlerTable.builder()
                    .on(RequestCode.SEND_BATCH_MESSAGE, Cost.EVENT_LOOP, (request, responder) -> {
                        received.add(request);
                        responder.reply(request.reply(ResponseCode.SUCCESS, null));
                    })
                    .build(),
            null);

    @AfterEach
    void close() {
        link.close();
    }

    @Test
    void aBodyIsCompressedOnceTheServerHasAgreedAndTheHandlerSeesThePlainRequest() {
        assertTrue(timeToSendMs(send(TEXT).compressible()) >= 1_000);
        assertTrue(timeToSendMs(send(TEXT).compressible()) < 200);
        assertTrue(timeToSendMs(send(TEXT)) >= 1_000);
        assertEquals(3, received.size());
        for (Command request : received) {
            assertEquals(ByteBuffer.wrap(TEXT), request.body());
            assertEquals(0, request.flags());
        }
    }

    @Test
    void aServerThatIgnoresTheQuestionGetsPlainBodies() {
        link.dropPings();
        for (int i = 0; i < 3; i++) {
            assertTrue(timeToSendMs(send(TEXT).compressible()) >= 1_000);
        }
    }

    @Test
    void aServerOfAnEarlierReleaseAnswersThePingWithoutAgreeing() {
        List<Command> sent = new ArrayList<>();
        Pings pings = new Pings(sent::add);
        assertFalse(pings.acceptsCompression(0));
        assertTrue(pings.complete(sent.get(0).reply(ResponseCode.SUCCESS, null)));
        assertFalse(pings.acceptsCompression(1));
        assertEquals(1, sent.size());
    }

    @Test
    void randomAndOversizedBodiesStayPlain() {
        byte[] noise = new byte[4_096];
        new Random(1).nextBytes(noise);
        for (byte[] body : List.of(noise, new byte[BodyCompression.MAX_BYTES + 1], new byte[100])) {
            Command request = send(body);
            assertSame(request, new BodyCompression().compress(request));
        }
    }

    @Test
    void aBodyWithoutAnArrayIsRestored() {
        ByteBuffer part = ByteBuffer.wrap(TEXT, 7, 5_000).asReadOnlyBuffer();
        Command compressed = new BodyCompression().compress(send(TEXT).withBody(part));
        assertTrue(compressed.isCompressed());
        assertEquals(part, BodyCompression.decompress(compressed).body());
    }

    @Test
    void aSmallFrameCannotClaimMuchMemory() {
        Command zeros = new BodyCompression().compress(send(new byte[BodyCompression.MAX_BYTES]));
        assertEquals(
                BodyCompression.MAX_BYTES,
                BodyCompression.decompress(zeros).body().remaining());
        ByteBuf frame = Unpooled.buffer();
        CommandCodec.encode(zeros.withCompressedBody(zeros.body().slice(0, 1_000)), frame);
        link.readsOnAfter(frame);
        assertFalse(link.isOpenAtServer());
        assertEquals(List.of(), received);
    }

    @Test
    void aDamagedBodyIsMalformedOrHasItsDeclaredSize() {
        Command compressed = new BodyCompression().compress(send(TEXT));
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 500; i++) {
            byte[] body = new byte[compressed.body().remaining()];
            compressed.body().duplicate().get(body);
            body[random.nextInt(40)] = (byte) random.nextInt();
            try {
                Command plain = BodyCompression.decompress(compressed.withCompressedBody(ByteBuffer.wrap(body)));
                assertEquals(TEXT.length, plain.body().remaining());
            } catch (MalformedFrameException e) {
                refused++;
            }
        }
        assertTrue(refused > 100, refused + " refused");
    }

    @Test
    void onlyMessageBodiesMayBeCompressed() {
        Command heartbeat = Command.request(RequestCode.HEART_BEAT, Map.of())
                .withCompressedBody(new BodyCompression().compress(send(TEXT)).body());
        assertThrows(MalformedFrameException.class, () -> BodyCompression.plainBytes(heartbeat));
    }

    private static Command send(byte[] body) {
        return Command.request(RequestCode.SEND_BATCH_MESSAGE, Map.of()).withBody(body);
    }

    private long timeToSendMs(Command request) {
        long startMs = link.nowMs();
        assertEquals(
                ResponseCode.SUCCESS,
                link.finish(link.client.invoke(request, 10_000)).join().code());
        return link.nowMs() - startMs;
    }
}
