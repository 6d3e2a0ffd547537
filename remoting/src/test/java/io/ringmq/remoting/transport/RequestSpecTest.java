package io.ringmq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.access.Access;
import io.ringmq.remoting.message.BatchBody;
import io.ringmq.remoting.message.BatchEntry;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.RequestSpec.Trait;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestSpecTest {
    @Test
    void aCodeWithoutARowHasNoProperties() {
        int sameLowBits = RequestCode.PULL_MESSAGE + (1 << 20);
        for (int code : List.of(sameLowBits, -RequestCode.PULL_MESSAGE, RequestCode.PEEK_MESSAGE)) {
            assertFalse(RequestSpec.isLongPoll(code));
            assertFalse(RequestSpec.has(code, Trait.NO_BODY));
            assertTrue(RequestSpec.isBulky(Command.request(code, Map.of())));
            assertThrows(
                    IllegalArgumentException.class, () -> HandlerTable.builder().on(code, (request, responder) -> {}));
        }
    }

    private static Command batch(int messages, String sharedProperties) {
        return Command.request(RequestCode.SEND_BATCH_MESSAGE, Map.of("b", "orders", "i", sharedProperties))
                .withBody(
                        BatchBody.encode(Collections.nCopies(messages, new BatchEntry(0, ByteBuffer.allocate(1), ""))));
    }

    @Test
    void batchIsBulkyIfItIsLargeOnceStored() {
        String keys = "KEYS\1" + "k ".repeat(500);

        assertFalse(RequestSpec.isBulky(batch(100, "")));
        assertFalse(RequestSpec.isBulky(batch(2, keys)));
        assertTrue(RequestSpec.isBulky(batch(100, keys)));
        assertTrue(RequestSpec.isBulky(batch(1_000, "")));
    }

    @Test
    void malformedBatchIsLeftToItsHandler() {
        for (int size : List.of(Integer.MIN_VALUE, 0, 63, Integer.MAX_VALUE)) {
            assertFalse(RequestSpec.isBulky(
                    batch(1, "").withBody(ByteBuffer.allocate(64).putInt(0, size))));
        }
    }

    @Test
    void noRowContradictsItself() {
        for (RequestSpec row : RequestSpec.ALL) {
            String what = row.toString();
            Set<Trait> traits = row.traits();
            boolean forwarded = row.forwarding() != ForwardingPolicy.NONE;
            assertEquals(forwarded, row.timeoutMs() > 0, what);
            assertTrue(forwarded || Collections.disjoint(traits, Set.of(Trait.ONE_ADDRESS, Trait.BY_HANDLER)), what);
            assertFalse(traits.containsAll(Set.of(Trait.NO_BODY, Trait.LIST_BODY)), what);
            assertFalse(traits.containsAll(Set.of(Trait.QUICK, Trait.LARGE_RESPONSE)), what);
            // An idempotent request may run twice, and a survey may be skipped.
            boolean changes = row.access().effect() == Access.Effect.CHANGE;
            assertFalse(changes && (traits.contains(Trait.IDEMPOTENT) || row.cost() == Cost.SURVEY), what);
        }
    }

    @Test
    void requestsThatScanEveryQueueOfATopicRunOnAWorker() {
        assertEquals(Cost.BOUNDED, RequestSpec.of(RequestCode.POP_MESSAGE).cost());
        assertEquals(Cost.BOUNDED, RequestSpec.of(RequestCode.NOTIFICATION).cost());
    }
}
