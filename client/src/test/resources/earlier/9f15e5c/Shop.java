package shop;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.AdminException;
import io.ringmq.client.admin.Backlog;
import io.ringmq.client.admin.BacklogReport;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.client.admin.RingStorage;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.admin.TopicSettings;
import io.ringmq.client.admin.TopicType;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.reader.Reader;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * An application that uses what release 0.4.0 added to the SDK: lite topics, backlogs, the storage of rings, the remedies of errors and
 * compression in transit. It checks what it gets, and throws an IllegalStateException if that is wrong.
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

    public static void main(String[] args) {
        try (Admin admin = Admin.builder().nameservers(args[0]).build();
                Producer producer = Producer.builder()
                        .nameservers(args[0])
                        .timeout(TIMEOUT)
                        .compressInTransit(true)
                        .build()) {
            Shop shop = new Shop(args[0], admin, producer);
            shop.sendsToALiteTopic();
            shop.bindsAGroup();
            shop.findsABacklog();
            shop.readsTheStorage();
            shop.getsARemedy();
        }
    }

    private static void same(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }

    private void sendsToALiteTopic() {
        same(true, admin.topics().createLite("support", TopicOptions.none().withLiteExpiration(Duration.ofHours(1))));
        TopicSettings settings = admin.topics().describe("support").settings().values().iterator().next();
        same(TopicType.LITE, settings.type());
        same("60", settings.attributes().get("lite.topic.expiration"));
        String text = "where is my parcel? ".repeat(100);
        Message question = Message.of("support", text).withLiteTopic("ticket-1");
        same("ticket-1", question.liteTopic());
        producer.send(question);
        try (Reader reader = Reader.builder()
                .nameservers(nameservers)
                .topic("support")
                .startAt(StartPosition.EARLIEST)
                .open()) {
            ReceivedMessage received = reader.poll(1, TIMEOUT).get(0);
            same(text, received.text());
            same("ticket-1", received.liteTopic());
        }
    }

    private void bindsAGroup() {
        admin.groups().create("agents", GroupOptions.none().withLiteParent("support"));
        GroupOptions exclusive = GroupOptions.none().withLiteAttribute("lite.sub.model", "Exclusive");
        same(
                Map.of("lite.bind.topic", "support", "lite.sub.model", "Exclusive"),
                admin.groups().change("agents", exclusive).values().iterator().next().liteAttributes());
    }

    private void findsABacklog() {
        admin.topics().create("returns", TopicOptions.none().withQueues(1));
        same(true, admin.backlogs().ofTopic("returns").isEmpty());
        producer.send(Message.of("returns", "too small"));
        BacklogReport report = admin.backlogs().ofTopic("returns");
        same(List.of(new Backlog("returns", "nobody", "unread", 1)), report.backlogs());
        same(List.of(), report.unknownRings());
    }

    private void readsTheStorage() {
        List<RingStorage> rings = admin.storage();
        same(1, rings.size());
        same(true, rings.get(0).logBytes() > 0);
    }

    private void getsARemedy() {
        try {
            admin.topics().describe("missing");
        } catch (AdminException e) {
            same(AdminException.Remedy.CREATE, e.remedy());
            same("topic", e.resourceKind());
            return;
        }
        throw new IllegalStateException("a missing topic was described");
    }
}
