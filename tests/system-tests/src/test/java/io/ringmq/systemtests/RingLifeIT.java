package io.ringmq.systemtests;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Adds a ring, spreads the topics and retires the first ring, under stock clients. */
@LongRun
class RingLifeIT {
    @Test
    void aRingIsAddedTheTopicsAreSpreadAndTheFirstRingIsRetired() throws IOException {
        try (RingLife life = new RingLife(1)) {
            life.runWithRestarts();
        }
    }

    @Test
    void theToolIsKilledInEachStep() throws IOException {
        try (RingLife life = new RingLife(2)) {
            life.runWithKills();
        }
    }
}
