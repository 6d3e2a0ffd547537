package io.ringmq.client.producer;

import static io.ringmq.client.producer.RequestsUnderWay.NEVER;
import static io.ringmq.client.producer.RequestsUnderWay.SLOW_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RequestsUnderWayTest {
    private final RequestsUnderWay requests = new RequestsUnderWay();

    /** Starts as many as may go out eagerly. */
    private int startEager(int brokers, long nowMs) {
        int before = requests.count();
        while (requests.eagerFromMs(brokers, nowMs) == nowMs) {
            requests.started(nowMs);
        }
        return requests.count() - before;
    }

    @Test
    void oneBrokerGetsTwoHoweverLongTheyTake() {
        assertEquals(2, startEager(1, 100));
        assertEquals(NEVER, requests.eagerFromMs(1, 10_000));
        requests.ended(100);
        assertEquals(1, startEager(1, 10_000));
    }

    @Test
    void manyBrokersShareTheTwo() {
        assertEquals(2, startEager(9, 100));
        assertEquals(100 + SLOW_MS, requests.eagerFromMs(9, 101));
        requests.ended(100);
        assertEquals(1, startEager(9, 101));
    }

    @Test
    void slowRequestsCountOnlyForTheirBrokers() {
        requests.started(100);
        assertEquals(1, startEager(9, 102));
        assertEquals(1, startEager(9, 100 + SLOW_MS));
        for (long nowMs = 200; nowMs < 300; nowMs++) {
            startEager(9, nowMs);
        }
        assertEquals(18, requests.count());
        assertEquals(NEVER, requests.eagerFromMs(9, 300));
    }
}
