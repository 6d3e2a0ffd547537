package io.ringmq.broker.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.ringmq.raft.rpc.Introduction;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.message.MessageIds;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ExternalResponsesTest {
    private static final InetSocketAddress INSIDE = new InetSocketAddress("10.0.0.1", 10911);
    private static final InetSocketAddress OUTSIDE = new InetSocketAddress("192.0.2.1", 20911);
    private static final Command BATCH = Command.request(RequestCode.SEND_BATCH_MESSAGE, Map.of());

    private @Nullable Introduction leader;
    private final ExternalResponses responses = new ExternalResponses("r", () -> leader);

    @Test
    void theHintIsWhatTheLeaderHasReported() {
        assertNull(hint());
        leader = Introduction.NONE;
        assertEquals("10.0.0.2:10911", hint());
        leader = Introduction.NONE.withExternalAddresses(Map.of("other", "x:1", "r", "x:2"));
        assertEquals("x:2", hint());
    }

    @Test
    void idsChangeOnceTheNameResolvesAndSurviveAFailedLookup() {
        InetSocketAddress unresolved = InetSocketAddress.createUnresolved("n0.invalid", 20911);
        responses.resolvedTo(unresolved);
        assertEquals(ids(INSIDE), translated(BATCH, ids(INSIDE)));

        responses.resolvedTo(OUTSIDE);
        responses.resolvedTo(unresolved);
        assertEquals(ids(OUTSIDE), translated(BATCH, ids(INSIDE)));
        assertEquals("", translated(BATCH, ""));
    }

    @Test
    void theSdkGetsIdsAsTheyAreStored() {
        responses.resolvedTo(OUTSIDE);
        assertEquals(ids(INSIDE), translated(LeaderFields.redirectable(BATCH), ids(INSIDE)));
    }

    private @Nullable String hint() {
        Command refusal =
                BATCH.reply(ResponseCode.SERVICE_NOT_AVAILABLE, "").withField(LeaderFields.ADDRESS, "10.0.0.2:10911");
        return responses.translate(BATCH, refusal).fields().get(LeaderFields.ADDRESS);
    }

    private @Nullable String translated(Command request, String ids) {
        Command response = request.reply(ResponseCode.SUCCESS, null).withField("msgId", ids);
        return responses.translate(request, response).fields().get("msgId");
    }

    private static String ids(InetSocketAddress host) {
        return MessageIds.encode(host, 100) + "," + MessageIds.encode(host, 200);
    }
}
