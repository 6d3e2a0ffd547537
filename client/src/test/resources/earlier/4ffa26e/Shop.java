package shop;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.client.admin.ResetTarget;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.Filter;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.intercept.Interceptor;
import io.ringmq.client.intercept.Operation;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendReceipt;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.simple.Delivery;
import io.ringmq.client.simple.SimpleConsumer;
import io.ringmq.client.table.ConflictException;
import io.ringmq.client.table.Table;
import io.ringmq.client.table.Tables;
import io.ringmq.client.table.Watch;
import io.ringmq.client.table.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * An application that uses what release 0.2.0 added to the SDK: administration, readers, simple and ordered consumers, SQL filters,
 * interceptors and tables. It checks what it gets, and throws an IllegalStateException if that is wrong.
 */
public final class Shop {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String nameservers;
    private final Admin admin;
    private final Producer producer;

    private Shop(String nameservers, Admin admin, Producer producer) {
        this.nameservers = nameservers;
        this.admin = admin;
        this.producer = producer;
    }

    public static void main(String[] args) throws InterruptedException {
        Interceptor tracing = message -> {
            if (message.operation() == Operation.SEND) {
                message.setProperty("trace", "17");
            }
            return result -> {};
        };
        try (Admin admin = Admin.builder().nameservers(args[0]).build();
                Producer producer = Producer.builder()
                        .nameservers(args[0])
                        .timeout(TIMEOUT)
                        .interceptor(tracing)
                        .build()) {
            Shop shop = new Shop(args[0], admin, producer);
            shop.administers();
            shop.reads();
            shop.acknowledges();
            shop.consumesFilteredAndInOrder();
            shop.watchesALock();
            shop.countsOnce();
        }
    }

    private static void same(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }

    private static void conflicts(Runnable write) {
        try {
            write.run();
        } catch (ConflictException expected) {
            return;
        }
        throw new IllegalStateException("a write with a false condition has succeeded");
    }

    private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
        return queue.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Creates a topic of one queue, and a group of the same name at its start. */
    private void create(String name) {
        admin.topics().create(name, TopicOptions.none().withQueues(1));
        admin.groups().create(name, GroupOptions.none().withMaxRetries(5));
        admin.groups().reset(name, name, ResetTarget.earliest());
    }

    private long lag(String group) {
        return admin.groups().describe(group).summary().lag();
    }

    private void administers() {
        create("invoices");
        producer.send(Message.of("invoices", "first").withKeys("order-1"));
        producer.send(Message.of("invoices", "second").withKeys("order-2"));
        same(2L, lag("invoices"));
        same(
                2L,
                admin.groups()
                        .previewReset("invoices", "invoices", ResetTarget.latest())
                        .skipped());
        admin.groups().reset("invoices", "invoices", ResetTarget.latest());
        same(0L, lag("invoices"));
        same("second", admin.messages().byKey("invoices", "order-2").get(0).text());
        admin.groups().delete("invoices");
        admin.topics().delete("invoices");
    }

    private void reads() {
        create("ledger");
        producer.send(Message.of("ledger", "opened"));
        SendReceipt paid = producer.send(Message.of("ledger", "paid"));
        try (Reader reader = Reader.builder()
                .nameservers(nameservers)
                .topic("ledger")
                .startAt(StartPosition.EARLIEST)
                .open()) {
            List<String> read = new ArrayList<>();
            while (!reader.isAtEnd()) {
                reader.poll(TIMEOUT).forEach(message -> read.add(message.text()));
            }
            same(List.of("opened", "paid"), read);
            reader.seek(paid.queue(), paid.queueOffset());
            ReceivedMessage again = reader.poll(1, TIMEOUT).get(0);
            same("paid", again.text());
            same("17", again.property("trace"));
        }
    }

    private void acknowledges() {
        create("videos");
        try (SimpleConsumer consumer = SimpleConsumer.builder()
                .nameservers(nameservers)
                .group("videos")
                .subscribe("videos", "*")
                .open()) {
            producer.send(Message.of("videos", "holiday"));
            Delivery delivery =
                    consumer.receive(16, TIMEOUT, Duration.ofSeconds(20)).get(0);
            same("holiday", delivery.message().text());
            consumer.extend(delivery, Duration.ofMinutes(10));
            consumer.acknowledge(delivery);
        }
    }

    private void consumesFilteredAndInOrder() throws InterruptedException {
        create("payments");
        for (String amount : List.of("2", "2000", "3000")) {
            producer.send(Message.of("payments", amount).withProperty("amount", amount));
        }
        BlockingQueue<String> attempts = new LinkedBlockingQueue<>();
        try (PushConsumer consumer = PushConsumer.builder()
                .nameservers(nameservers)
                .group("payments")
                .subscribe("payments", Filter.sql("amount > 1000"))
                .ordered()
                .retryPause(Duration.ofMillis(20))
                .listener(message -> {
                    attempts.add(message.text());
                    return message.text().equals("2000") && message.reconsumeTimes() == 0
                            ? ConsumeOutcome.RETRY_LATER
                            : ConsumeOutcome.CONSUMED;
                })
                .start()) {
            same(List.of("2000", "2000", "3000"), Arrays.asList(take(attempts), take(attempts), take(attempts)));
        }
    }

    private void watchesALock() throws InterruptedException {
        admin.tables().create("locks");
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        try (Tables tables = Tables.builder().nameservers(nameservers).open()) {
            Table locks = tables.table("locks");
            try (Watch watch =
                    locks.watch("report", event -> events.add(event.kind().name()))) {
                same(List.of("BEGIN", "READY"), Arrays.asList(take(events), take(events)));
                long version =
                        locks.write(Write.put("report", "first").ifAbsent().withTimeToLive(Duration.ofMinutes(5)));
                same("PUT", take(events));
                conflicts(() -> locks.write(Write.put("report", "second").ifAbsent()));
                locks.delete("report", version);
                same("DELETE", take(events));
                conflicts(() -> tables.step()
                        .write(locks, Write.check("report", version))
                        .commit());
            }
        }
    }

    private void countsOnce() {
        create("clicks");
        admin.tables().create("counts");
        try (Tables tables = Tables.builder().nameservers(nameservers).open();
                Reader reader = Reader.builder()
                        .nameservers(nameservers)
                        .topic("clicks")
                        .group("clicks")
                        .open()) {
            Table counts = tables.table("counts");
            tables.step()
                    .write(counts, Write.put("clicks", "0"))
                    .send(Message.of("clicks", "click"))
                    .commit();
            long version = counts.get("clicks").orElseThrow().version();
            same(1, reader.poll(TIMEOUT).size());
            tables.step()
                    .write(counts, Write.put("clicks", "1").ifVersion(version))
                    .progress(reader)
                    .commit();
            same("1", counts.get("clicks").orElseThrow().text());
            same(0L, lag("clicks"));
        }
    }
}
