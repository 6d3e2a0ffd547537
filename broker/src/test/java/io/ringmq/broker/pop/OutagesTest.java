package io.ringmq.broker.pop;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class OutagesTest {
    @Test
    void anElectionIsNoOutageButALongTimeWithoutALeaderIs() {
        Outages outages = new Outages(0);
        outages.leaderKnown(0);
        long nowMs = Outages.RECONNECT_MS;
        outages.leaderLost(nowMs);
        nowMs += Outages.OUTAGE_MS - 1;
        outages.leaderKnown(nowMs);
        assertFalse(outages.clientsMayReturn(nowMs));

        outages.leaderLost(nowMs);
        nowMs += Outages.OUTAGE_MS;
        outages.leaderLost(nowMs);
        outages.leaderKnown(nowMs);

        assertTrue(outages.clientsMayReturn(nowMs + Outages.RECONNECT_MS - 1));
        assertFalse(outages.clientsMayReturn(nowMs + Outages.RECONNECT_MS));
    }
}
