package io.ringmq.systemtests;

import io.ringmq.chaos.fault.FaultKind;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The greedy faults make their own assertions: no node exits, all nodes can restart, and other clients are still
 * served.
 */
@LongRun
@Isolated("its floods take all processors, and its bystander has a deadline")
class GreedyClientIT {
    /** A sample of each stage: requests that use the ring, fill its tables, list them and delete them. */
    private static final Pattern FEW_GENERATORS = Pattern.compile(
            "send-largest|batch-shared-keys|pull-waiting|pop-largest|timed-largest|half-largest|topics-wide-with-messages"
                    + "|commit-offsets|all-topics|all-routes|delete-topics");

    /** Generators that fill the budgets, and then the pools of both ports: requests, long polls, responses, clients. */
    private static final Pattern BOTH_PORTS = Pattern.compile(
            "^(topic-lists|group-lists|commit-offsets|lock|heartbeat-of-subscriptions|half-long-names|pop-never-acknowledged"
                    + "|send-largest|pull-largest|pull-waiting"
                    + "|grpc-send-body|grpc-pull-bodies|grpc-receive-idle|grpc-heartbeats)$");

    @Test
    void aSmallHeapHoldsFullBudgetsAndFloodsOfBothPortsAtOnce() {
        Campaigns.run("chaos-greedy-at-once", List.of(FaultKind.GREEDY_AT_ONCE), BOTH_PORTS);
    }

    @Test
    void aSampleOfGreedyRequestsHarmsNobodyElse() {
        Campaigns.run("chaos-greedy-sample", List.of(FaultKind.GREEDY_SAMPLE), FEW_GENERATORS);
    }

    @Test
    void aGreedyUserHarmsNobodyElse() {
        Campaigns.run("chaos-greedy", List.of(FaultKind.GREEDY));
    }

    @Test
    void aGreedyClientOfAnOpenClusterHarmsNobodyElse() {
        Campaigns.run("chaos-greedy-open", List.of(FaultKind.GREEDY_OPEN));
    }
}
