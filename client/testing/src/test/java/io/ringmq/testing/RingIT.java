package io.ringmq.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendReceipt;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rings in this JVM and in child processes, and their use through {@link WithRing}. */
class RingIT {
    private static String consumeOne(String nameservers, String topic) throws InterruptedException {
        BlockingQueue<String> consumed = new LinkedBlockingQueue<>();
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(nameservers)
                .group("reader")
                .subscribe(topic, "*")
                .startAt(StartPosition.EARLIEST)
                .listener(message -> {
                    consumed.add(message.text());
                    return ConsumeOutcome.CONSUMED;
                })
                .start()) {
            assertNotNull(consumer);
            return String.valueOf(consumed.poll(30, TimeUnit.SECONDS));
        }
    }

    private static void assertGone(String address) {
        String[] parts = address.split(":");
        assertThrows(ConnectException.class, () -> new Socket(parts[0], Integer.parseInt(parts[1])).close());
    }

    @LongRun
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void ringsRunSideBySideAndAreGoneAfterwards(boolean process) throws InterruptedException {
        RingOptions options = new RingOptions(process, RingOptions.DEFAULT.settings());
        CompletableFuture<TestRing> second = CompletableFuture.supplyAsync(() -> TestRing.start(options));
        try (TestRing firstRing = TestRing.start(options);
                TestRing secondRing = second.join()) {
            assertNotEquals(firstRing.nameservers(), secondRing.nameservers());
            for (TestRing ring : new TestRing[] {firstRing, secondRing}) {
                try (Producer producer = Producer.builder()
                        .nameservers(ring.nameservers())
                        .group("writer")
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
                    producer.send(Message.of("made-on-demand", "to " + ring.nameservers()));
                }
            }
            assertEquals("to " + firstRing.nameservers(), consumeOne(firstRing.nameservers(), "made-on-demand"));
            String grpc = firstRing.grpcEndpoints();
            assertNotEquals(grpc, secondRing.grpcEndpoints());
            firstRing.close();
            assertGone(grpc);
            assertGone(firstRing.nameservers());
            assertEquals("to " + secondRing.nameservers(), consumeOne(secondRing.nameservers(), "made-on-demand"));
            assertThrows(IllegalStateException.class, () -> firstRing.createTopic("late", 1));
        }
    }

    /** RocksDB is on this class path too, as it is on that of an application with RocketMQ's client or Kafka Streams. */
    @Test
    void aRingInThisJvmOutlivesAFlushOfItsState() throws InterruptedException {
        try (TestRing ring = TestRing.start(RingOptions.DEFAULT.with("stateFlushIntervalMs", "1000"));
                Producer producer = Producer.builder()
                        .nameservers(ring.nameservers())
                        .timeout(Duration.ofSeconds(30))
                        .build()) {
            producer.send(Message.of("flushed", "first"));
            Thread.sleep(Duration.ofSeconds(4));
            assertEquals("first", consumeOne(ring.nameservers(), "flushed"));
        }
    }

    @Test
    void explainsBadInput() {
        assertBadInputIsExplained(false);
    }

    @LongRun
    @Test
    void explainsBadInputInAChildProcess() {
        assertBadInputIsExplained(true);
    }

    private static void assertBadInputIsExplained(boolean process) {
        RingOptions options = new RingOptions(process, RingOptions.DEFAULT.settings());
        String wrong = String.valueOf(
                assertThrows(IllegalStateException.class, () -> TestRing.start(options.with("segmentByte", "1")))
                        .getMessage());
        assertTrue(wrong.contains("did you mean 'segmentBytes'"), wrong);
        TestRing ring = TestRing.shared(options);
        String topic = String.valueOf(assertThrows(IllegalStateException.class, () -> ring.createTopic("not a name", 1))
                .getMessage());
        assertTrue(topic.contains("not a name"), topic);
        assertThrows(IllegalArgumentException.class, () -> ring.createTopic("no-queues", 0));
        assertFalse(ring.newTopic(1).isEmpty());
    }

    @Nested
    @WithRing(
            shared = true,
            topics = {"one-queue:1", "orders"})
    class Shared {
        @Test
        void allClassesShareOneRing(
                TestRing ring, @Nameservers String nameservers, @NewTopic String topic, Producer producer)
                throws IOException, InterruptedException {
            assertSame(TestRing.shared(), ring);
            assertEquals(ring.nameservers(), nameservers);
            producer.send(Message.of(topic, "hello"));
            assertEquals("hello", consumeOne(nameservers, topic));
            SendReceipt first = producer.send(Message.of("one-queue", "1"));
            SendReceipt second = producer.send(Message.of("one-queue", "2"));
            assertEquals(first.queueOffset() + 1, second.queueOffset());
        }

        @Test
        void speaksHttp2AtItsGrpcEndpoints(@GrpcEndpoints String endpoints) throws IOException {
            String[] parts = endpoints.split(":", -1);
            try (Socket socket = new Socket(parts[0], Integer.parseInt(parts[1]))) {
                socket.setSoTimeout(30_000);
                socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertEquals(4, socket.getInputStream().readNBytes(4)[3], "the type of a SETTINGS frame");
            }
        }

        @Nested
        class Within {
            @Test
            void usesTheRingOfItsEnclosingClass(TestRing ring) {
                assertSame(TestRing.shared(), ring);
            }
        }
    }

    @LongRun
    @Nested
    @WithRing(settings = "autoCreateTopicEnable=false")
    class Strict {
        @Test
        void createsNoTopics(@Nameservers String nameservers, @NewTopic String known) {
            // A send waits for its topic until the timeout, which is long in an injected producer.
            try (Producer producer =
                    Producer.builder().nameservers(nameservers).group("writer").build()) {
                producer.send(Message.of(known, "x"));
                assertThrows(RuntimeException.class, () -> producer.send(Message.of("unknown", "x")));
            }
        }
    }
}
