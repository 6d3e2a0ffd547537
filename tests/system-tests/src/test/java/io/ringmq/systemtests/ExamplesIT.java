package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.examples.AdminExample;
import io.ringmq.examples.BroadcastExample;
import io.ringmq.examples.CircuitBreakerExample;
import io.ringmq.examples.ConfigurationExample;
import io.ringmq.examples.CounterExample;
import io.ringmq.examples.FilterExample;
import io.ringmq.examples.IdempotentExample;
import io.ringmq.examples.InterceptorExample;
import io.ringmq.examples.LockExample;
import io.ringmq.examples.OrderedExample;
import io.ringmq.examples.ReaderExample;
import io.ringmq.examples.RequestExample;
import io.ringmq.examples.RetryExample;
import io.ringmq.examples.SendExample;
import io.ringmq.examples.SimpleConsumerExample;
import io.ringmq.examples.TimedExample;
import io.ringmq.examples.TransactionExample;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Every example does what it says. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExamplesIT {
    private final LocalCluster cluster;
    private final String nameservers;

    ExamplesIT(ClusterHarness harness) {
        cluster = harness.cluster();
        nameservers = cluster.spec().namesrvAddress();
    }

    @Test
    void sending() throws InterruptedException {
        cluster.createTopic("orders", 4);
        assertEquals(List.of("order 17 was paid", "order 18 was paid back"), SendExample.run(nameservers));
        assertEquals("ring-0", CircuitBreakerExample.run(nameservers));
    }

    @Test
    void sendingOnceAndInOrder() {
        cluster.createTopic("accounts", 4);
        assertEquals(List.of(0L, 1L), IdempotentExample.run(nameservers));
    }

    @Test
    void consumingWithRetries() throws InterruptedException {
        cluster.createTopic("mails", 4);
        assertEquals(
                List.of("receipt of order 17: the mail server is down", "receipt of order 17: sent"),
                RetryExample.run(nameservers));
    }

    @Test
    void consumingInOrder() throws InterruptedException {
        cluster.createTopic("parcel-steps", 4);
        assertEquals(List.of("packed", "shipped", "delivered"), OrderedExample.run(nameservers));
    }

    @Test
    void broadcasting() throws InterruptedException {
        cluster.createTopic("invalidations", 4);
        assertEquals(List.of("product-17", "product-17"), BroadcastExample.run(nameservers));
    }

    @Test
    void filteringFromATime() throws InterruptedException {
        cluster.createTopic("card-payments", 1);
        assertEquals("a piano", FilterExample.run(nameservers));
    }

    @Test
    void administration() {
        assertEquals(List.of("lag 2", "would skip 2", "lag 0", "found invoice 17"), AdminExample.run(nameservers));
    }

    @Test
    void readingByOffset() {
        cluster.createTopic("ledger", 4);
        assertEquals(List.of("opened", "paid in 100", "paid in 100"), ReaderExample.run(nameservers));
    }

    @Test
    void receivingAndAcknowledging() {
        cluster.createTopic("videos", 4);
        assertEquals(List.of("holiday.mov"), SimpleConsumerExample.run(nameservers));
    }

    @Test
    void tracing() {
        cluster.createTopic("visits", 4);
        assertEquals(
                List.of("SEND 00-5b8", "RECEIVE 00-5b8"),
                InterceptorExample.run(nameservers).stream()
                        .map(span -> span.operation() + " " + span.traceparent().substring(0, 6))
                        .toList());
    }

    @Test
    void transactions() throws InterruptedException {
        cluster.createTopic("shipments", 1);
        assertEquals("ship order 17", TransactionExample.run(nameservers));
    }

    @Test
    void timesAndRecalls() throws InterruptedException {
        cluster.createTopic("reminders", 4);
        assertEquals("order-18", TimedExample.run(nameservers));
    }

    @Test
    void watchedConfiguration() throws InterruptedException {
        assertEquals(
                List.of("{shop/currency=EUR}", "{shop/currency=EUR, shop/discount=10}", "{shop/discount=10}"),
                ConfigurationExample.run(nameservers));
    }

    @Test
    void aLockWithALease() {
        assertEquals(
                List.of("anna wrote", "bert took over", "anna is fenced off", "report by bert"),
                LockExample.run(nameservers));
    }

    @Test
    void anExactCounter() {
        cluster.createTopic("clicks", 4);
        assertEquals(100, CounterExample.run(nameservers));
    }

    @Test
    void requestsAndReplies() {
        cluster.createTopic("prices", 4);
        assertEquals(List.of("apple: 30", "pear: 45"), RequestExample.run(nameservers));
    }
}
