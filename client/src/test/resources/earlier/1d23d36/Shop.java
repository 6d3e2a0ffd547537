package shop;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.Quota;
import io.ringmq.client.admin.QuotaLimits;
import io.ringmq.client.admin.QuotaOwner;
import io.ringmq.client.admin.RingSetting;
import io.ringmq.client.admin.TopicOptions;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.SendReceipt;
import io.ringmq.client.reader.Reader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An application that uses what release 0.3.0 added to the SDK: quotas, the settings of rings, retention by topic, offsets by time and
 * the check whether a group exists. It checks what it gets, and throws an IllegalStateException if that is wrong.
 */
public final class Shop {
    private static final String TOPIC = "shipments";

    private final Admin admin;

    private Shop(Admin admin) {
        this.admin = admin;
    }

    public static void main(String[] args) {
        try (Admin admin = Admin.builder().nameservers(args[0]).build()) {
            admin.topics().create(TOPIC, TopicOptions.none().withQueues(1));
            Shop shop = new Shop(admin);
            shop.setsAQuota();
            shop.changesASetting();
            shop.changesTheRetention();
            shop.findsAGroup();
            findsOffsetsByTime(args[0]);
        }
    }

    private static void same(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }

    private void setsAQuota() {
        QuotaOwner owner = QuotaOwner.topic(TOPIC);
        List<String> rings = admin.quotas().set(owner, QuotaLimits.none().withMessagesIn(500));
        Quota quota = admin.quotas().list().stream()
                .filter(each -> each.owner().equals(owner))
                .findFirst()
                .orElseThrow();
        same(rings, List.of(quota.ring()));
        same(OptionalLong.of(500), quota.messagesIn().limit());
        same(OptionalLong.empty(), quota.bytesOut().limit());
        same(true, admin.quotas().delete(owner));
        same(false, admin.quotas().delete(owner));
    }

    private void changesASetting() {
        String key = "fileReservedTime";
        RingSetting before = setting(key);
        same(true, before.live());
        admin.settings().change(Map.of(key, "100"));
        same("100", setting(key).value());
        same("ring", setting(key).source());
        admin.settings().reset(List.of(key));
        same(before, setting(key));
    }

    private RingSetting setting(String key) {
        return admin.settings().list().stream()
                .filter(setting -> setting.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    private void changesTheRetention() {
        admin.topics().change(TOPIC, TopicOptions.none().withRetention(Duration.ofHours(1)));
        same(Optional.of(Duration.ofHours(1)), retention());
        admin.topics().change(TOPIC, TopicOptions.none().withDefaultRetention());
        same(Optional.empty(), retention());
    }

    private Optional<Duration> retention() {
        return admin.topics().describe(TOPIC).settings().values().iterator().next().retention();
    }

    private void findsAGroup() {
        same(false, admin.groups().exists("couriers"));
        admin.groups().create("couriers");
        same(true, admin.groups().exists("couriers"));
    }

    private static void findsOffsetsByTime(String nameservers) {
        try (Producer producer = Producer.builder()
                        .nameservers(nameservers)
                        .timeout(Duration.ofSeconds(30))
                        .build();
                Reader reader = Reader.builder().nameservers(nameservers).topic(TOPIC).open()) {
            SendReceipt sent = producer.send(Message.of(TOPIC, "parcel"));
            Instant now = Instant.now();
            same(Map.of(sent.queue(), sent.queueOffset()), reader.offsetsAt(now.minusSeconds(3600)));
            same(Map.of(sent.queue(), sent.queueOffset() + 1), reader.offsetsAt(now.plusSeconds(3600)));
        }
    }
}
