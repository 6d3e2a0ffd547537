package io.ringmq.systemtests;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The rings of {@link MachineRoomScenario} need names of their own, so it has a cluster for itself. */
@LongRun
class MachineRoomIT {
    @TestFactory
    Stream<DynamicTest> machineRoomAssignmentSurvivesAFailover() {
        try (ClusterHarness harness =
                ClusterHarness.start("machine-rooms", spec -> spec.withRingNames("east@ring", "west@ring"))) {
            return ScenarioTests.run(harness, MachineRoomScenario.class);
        }
    }
}
