package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.broker.metrics.Readiness;
import io.ringmq.server.http.Problem;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UnreadyDisconnectTest {
    private static final Problem NO_LEADER = new Problem(Problem.Severity.NOT_READY, "r", "no_leader", "no leader");
    private static final Problem STOPPING = new Problem(Problem.Severity.NOT_READY, "r", Readiness.STOPPING, "closing");

    @Test
    void clientsAreDisconnectedOnceForEachLastingLossOfReadiness() {
        assertEquals("+--X---+--X", run("+------+---"));
    }

    @Test
    void aStartAndShortLossesDisconnectNobody() {
        assertEquals("-----+--+--+", run("-----+--+--+"));
    }

    @Test
    void aNodeThatDrainsItsClientsKeepsTheirConnections() {
        assertEquals("+ssssss", run("+ssssss"));
    }

    /** Runs a check for each character, + for ready, - for unready and s for stopping, and marks those that disconnect with X. */
    private static String run(String checks) {
        StringBuilder seen = new StringBuilder();
        UnreadyDisconnect watch = new UnreadyDisconnect(
                2,
                () -> Map.of('-', NO_LEADER, 's', STOPPING).get(seen.charAt(seen.length() - 1)),
                () -> seen.setCharAt(seen.length() - 1, 'X'));
        for (int i = 0; i < checks.length(); i++) {
            seen.append(checks.charAt(i));
            watch.check();
        }
        return seen.toString();
    }
}
