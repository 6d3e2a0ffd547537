package io.ringmq.systemtests;

import io.ringmq.client.admin.Admin;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.simple.SimpleConsumer;
import io.ringmq.client.table.Tables;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;

/** The SDK's clients with which {@link MixedTraffic} is sent and checked. All but the admin client log in as one user. */
record ShopClients(ClusterSpec spec, Duration timeout) {
    static final Credentials USER = SecuredCluster.credentials("shop");

    /** The property that the stock programs report as the id of a message. */
    private static final String ID_PROPERTY = "systest_id";

    static Message message(String topic, String id) {
        return Message.of(topic, id).withProperty(ID_PROPERTY, id);
    }

    static String id(ReceivedMessage message) {
        return Objects.requireNonNull(message.property(ID_PROPERTY));
    }

    Admin admin() throws IOException {
        return Admin.builder()
                .nameservers(spec.namesrvAddress())
                .credentials(Credentials.read(spec.security().superUserFile()))
                .timeout(timeout)
                .build();
    }

    Tables tables() {
        return Tables.builder()
                .nameservers(spec.namesrvAddress())
                .credentials(USER)
                .timeout(timeout)
                .open();
    }

    /** Returns a producer that gives every check of its group the same decision. */
    TransactionalProducer transactions(String group, Decision decision) {
        return TransactionalProducer.builder()
                .nameservers(spec.namesrvAddress())
                .credentials(USER)
                .timeout(timeout)
                .group(group)
                .checker(open -> decision)
                .build();
    }

    Reader reader(String group, String topic) {
        return Reader.builder()
                .nameservers(spec.namesrvAddress())
                .credentials(USER)
                .timeout(timeout)
                .group(group)
                .topic(topic)
                .startAt(StartPosition.EARLIEST)
                .open();
    }

    SimpleConsumer popper(String group, String topic) {
        return SimpleConsumer.builder()
                .nameservers(spec.namesrvAddress())
                .credentials(USER)
                .timeout(timeout)
                .group(group)
                .subscribe(topic, "*")
                .startAt(StartPosition.EARLIEST)
                .open();
    }
}
