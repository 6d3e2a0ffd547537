package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ringmq.chaos.campaign.CampaignResult;
import io.ringmq.chaos.fault.FaultKind;
import io.ringmq.chaos.workload.DeliveryPath;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Short campaigns, each fault once; {@code scripts/chaos} runs long ones. */
@LongRun
@Isolated
class ChaosIT {

    /** One fault of each kind in one cluster. The power failure is left out where loop devices are missing. */
    @Test
    void nothingIsLostUnderASampleOfFaults() {
        List<FaultKind> faults = Stream.of(
                        FaultKind.KILL_LEADER, FaultKind.PAUSE_LEADER, FaultKind.TORN_TAIL, FaultKind.POWER_ALL)
                .filter(fault -> fault.need().reasonMissing().isEmpty())
                .toList();
        CampaignResult result = Campaigns.run("chaos-sample", faults);

        assertTrue(result.report().counts().acknowledged() > 1_000, result.toString());
        assertEveryPathDelivered(result);
        assertTrue(result.report().countsByPath().getOrDefault("table-done", 0L) > 500, result.toString());
        assertTrue(result.report().countsByPath().getOrDefault("counted", 0L) > 1_000, result.toString());
    }

    @Test
    void nothingIsLostWhenLeadersDieAndHang() {
        CampaignResult result =
                Campaigns.run("chaos", List.of(FaultKind.KILL_LEADER, FaultKind.PAUSE_LEADER, FaultKind.KILL_ALL));

        assertTrue(result.report().counts().acknowledged() > 1_000, result.toString());
    }

    /**
     * The faults make their own assertions: a node with a hung disk does not lead, nothing is acknowledged while two of
     * three disks hang, and a node with a failed disk exits.
     */
    @Test
    void nothingIsLostWhenDisksHangAndFailAndPowerIsCut() {
        Optional<String> missing = FaultKind.Need.FAILING_DISKS.reasonMissing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        List<FaultKind> faults = List.of(
                FaultKind.DISK_STALL_LEADER,
                FaultKind.DISK_ERROR_LEADER,
                FaultKind.POWER_ALL,
                FaultKind.DISK_STALL_TWO,
                FaultKind.POWER_ONE);
        Campaigns.run("chaos-disks", faults);
    }

    @Test
    void nothingIsLostWhenFilesOfEachKindAreDamaged() {
        List<FaultKind> faults = List.of(
                FaultKind.TORN_TAIL,
                FaultKind.FLIP_LOG,
                FaultKind.FLIP_VOTE,
                FaultKind.FLIP_STATE,
                FaultKind.FLIP_INDEX,
                FaultKind.FLIP_CHECKPOINT,
                FaultKind.FLIP_BOOT,
                FaultKind.FLIP_IDENTITY,
                FaultKind.FLIP_SNAPSHOT);
        assertEveryPathDelivered(Campaigns.run("chaos-files", faults));
    }

    private static void assertEveryPathDelivered(CampaignResult result) {
        for (DeliveryPath path : DeliveryPath.values()) {
            assertTrue(
                    result.report().countsByPath().containsKey(path.label()),
                    "no message came by way of " + path.label());
        }
    }
}
