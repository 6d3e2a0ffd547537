package io.ringmq.broker.access;

import static io.ringmq.broker.access.SecuredRing.ROOT;
import static io.ringmq.broker.access.SecuredRing.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the gate writes to the audit log. */
@Tag("slow")
class RingGateAuditTest {
    private final SecuredRing secured = new SecuredRing();

    @AfterEach
    void close() {
        secured.close();
    }

    @Test
    void anUnauthenticatedClientCannotFloodTheAuditLog() {
        secured.audit.clear();
        Command oversized = send("t", "")
                .withField("AccessKey", "\"\n".repeat(200_000))
                .withField("Signature", "s".repeat(400_000));
        for (int i = 0; i < 1_000; i++) {
            secured.call(oversized).response(ResponseCode.NO_PERMISSION);
        }
        assertEquals(100, secured.audit.size());
        assertTrue(secured.audit.stream().allMatch(line -> line.length() < 400 && !line.contains("\n")));
        secured.auditClock.advance(1_000);
        secured.call(oversized);
        assertTrue(secured.lastAudited().contains("\"suppressed\":\"900\""));
        assertEquals(1_001, secured.node().refusals().get("bad_credentials"));
    }

    @Test
    void aFailingUserNeitherFloodsTheAuditLogNorHidesOthers() {
        Credentials noisy = secured.user("noisy", "Allow Sub *");
        secured.audit.clear();
        Command failing = noisy.sign(padded(Command.request(
                RequestCode.CONSUME_MESSAGE_DIRECTLY, Map.of("consumerGroup", "cg", "msgId", "x".repeat(20_000)))));
        for (int i = 0; i < 300; i++) {
            secured.call(failing).response(ResponseCode.INVALID_PARAMETER);
            secured.sendAs(noisy, "t");
        }
        assertEquals(200, secured.audit.size());
        assertTrue(secured.audit.stream().allMatch(line -> line.startsWith("REFUSALS") && line.length() < 1_500));
        secured.sendAs(secured.user("quiet"), "t");
        assertTrue(secured.lastAudited().matches("REFUSALS.*quiet.*"), secured::lastAudited);
    }

    private static Command padded(Command request) {
        Map<String, String> fields = new HashMap<>(request.fields());
        IntStream.range(0, 100).forEach(i -> fields.put("a" + i, " subject=User:innocent".repeat(20)));
        return request.withFields(fields);
    }

    @Test
    void auditLineDescribesTheChange() {
        secured.user("shop");
        secured.call(ROOT.sign(padded(Command.request(RequestCode.AUTH_DELETE_ACL, Map.of("subject", "User:shop")))))
                .response(ResponseCode.SUCCESS);
        assertTrue(
                secured.lastAudited().contains("\"resources\":\"User:shop\",\"fields\":\"subject=User:shop a0=\\\""),
                secured::lastAudited);

        Command settings = padded(Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of()));
        secured.call(ROOT.sign(settings.withBody("fileReservedTime=5".getBytes(StandardCharsets.UTF_8))))
                .response(ResponseCode.SUCCESS);
        assertTrue(secured.lastAudited().matches("CHANGES.*fileReservedTime=5.*"), secured::lastAudited);
        secured.call(ROOT.sign(settings.withBody("dbKey=hunter2".getBytes(StandardCharsets.UTF_8))))
                .response(ResponseCode.NO_PERMISSION);
        assertTrue(secured.lastAudited().startsWith("REFUSALS"), secured::lastAudited);
        assertFalse(secured.lastAudited().contains("hunter2"));
    }

    @Test
    void aChangeThatCannotBeRecordedIsRefused() {
        Credentials shop = secured.user("shop", "Allow All *");
        Command deletion = Command.request(RequestCode.DELETE_TOPIC_IN_BROKER, Map.of("topic", "t"));
        secured.auditIsBehind = true;
        assertEquals(ResponseCode.SUCCESS, secured.sendAs(shop, "t"));
        secured.call(shop.sign(deletion)).response(ResponseCode.SYSTEM_BUSY);
        secured.call(secured.asNode(deletion)).response(ResponseCode.SUCCESS);
    }
}
