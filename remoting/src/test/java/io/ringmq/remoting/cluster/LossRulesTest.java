package io.ringmq.remoting.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.LossBody.Reason;
import io.ringmq.remoting.cluster.LossRules.Report;
import io.ringmq.remoting.cluster.LossRules.Total;
import io.ringmq.remoting.header.StorageHeaders.DismissLossesHeader;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LossRulesTest {
    private final Report report = LossRules.totals(Map.of(
            "east",
            listing(
                    new LossBody("audit", "clicks", Reason.PURGE, 1, 5, 5, 30),
                    new LossBody("billing", "orders", Reason.RETENTION, 2, 10, 20, 9),
                    new LossBody("billing", "orders", Reason.PURGE, 7, 8, 8, 7)),
            "old",
            LossRules.read(request -> request.reply(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "no")),
            "west",
            listing(new LossBody(GroupNames.expiredId("billing"), "orders", Reason.RETENTION, 3, 4, 15, 3))));

    private static Optional<List<LossBody>> listing(LossBody... rows) {
        return LossRules.read(
                request -> request.reply(ResponseCode.SUCCESS, null).withBody(LossBody.encode(List.of(rows))));
    }

    @Test
    void lossesAreSummedByGroupTopicAndReasonAndASilentRingIsNamed() {
        assertEquals(
                List.of(
                        new Total("audit", "clicks", Reason.PURGE, 1, 5, 5, Map.of("east", 30L)),
                        new Total("billing", "orders", Reason.RETENTION, 5, 4, 20, Map.of("east", 9L, "west", 3L)),
                        new Total("billing", "orders", Reason.PURGE, 7, 8, 8, Map.of("east", 7L))),
                report.losses());
        assertEquals(List.of("old"), report.unknownRings());
    }

    @Test
    void aDismissalNamesOnlyWhatWasShownWithEachRingsOwnSequence() {
        List<Total> shown = report.losses().stream()
                .filter(loss -> loss.isOf("billing", null))
                .toList();
        assertEquals(List.of(new DismissLossesHeader("billing", "orders", 9)), dismissals("east", shown));
        assertEquals(List.of(new DismissLossesHeader("billing", "orders", 3)), dismissals("west", shown));
        assertEquals(List.of(), dismissals("old", shown));
    }

    private static List<DismissLossesHeader> dismissals(String ring, List<Total> shown) {
        return LossRules.dismiss(ring, shown).stream()
                .map(DismissLossesHeader::parse)
                .toList();
    }
}
