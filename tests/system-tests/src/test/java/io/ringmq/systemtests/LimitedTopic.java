package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.QuotaLimits;
import io.ringmq.client.admin.QuotaOwner;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.cluster.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/** A topic with a quota, which the tests of upgrades expect to be enforced by every release. */
record LimitedTopic(LocalCluster cluster) {
    private static final String TOPIC = "limited";
    private static final int PER_SECOND = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    void create() {
        try (Admin admin = admin()) {
            admin.topics().create(TOPIC, TopicOptions.none().withQueues(1));
            admin.quotas().set(QuotaOwner.topic(TOPIC), QuotaLimits.none().withMessagesIn(PER_SECOND));
        }
    }

    /** Sends the amount of four seconds. That of one second may pass at once, and one more is left as a tolerance. */
    void assertEnforced() {
        try (Admin admin = admin();
                Producer producer = Producer.builder()
                        .nameservers(cluster.spec().namesrvAddress())
                        .timeout(TIMEOUT)
                        .build()) {
            assertEquals(
                    List.of(OptionalLong.of(PER_SECOND)),
                    admin.quotas().list().stream()
                            .map(quota -> quota.messagesIn().limit())
                            .toList());
            producer.send(Message.of(TOPIC, "connects"));
            long startMs = cluster.await().clock().millis();
            for (int i = 0; i < 4 * PER_SECOND; i++) {
                producer.send(Message.of(TOPIC, "waits"));
            }
            long tookMs = cluster.await().clock().millis() - startMs;
            assertTrue(tookMs >= 2_000, "the sends took only " + tookMs + " ms");
        }
    }

    private Admin admin() {
        return Admin.builder()
                .nameservers(cluster.spec().namesrvAddress())
                .timeout(TIMEOUT)
                .build();
    }
}
