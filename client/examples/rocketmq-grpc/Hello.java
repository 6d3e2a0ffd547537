import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;

/** Sends a message with Apache's {@code rocketmq-client-java}, over gRPC, to the cluster of {@code scripts/cluster start}. */
public final class Hello {
    private Hello() {}

    public static void main(String[] args) throws Exception {
        var provider = ClientServiceProvider.loadService();
        var nodes = ClientConfiguration.newBuilder().setEndpoints("127.0.0.1:10903;127.0.0.1:11003;127.0.0.1:11103")
                .setRequestTimeout(Duration.ofSeconds(10)).build(); // the first request also loads classes and connects
        try (var producer = provider.newProducerBuilder().setClientConfiguration(nodes).build()) {
            producer.send(provider.newMessageBuilder().setTopic("orders").setBody("hello".getBytes(UTF_8)).build());
        }
    }
}
