import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;

public class Chat {
    public static void main(String[] args) throws Exception {
        var provider = ClientServiceProvider.loadService();
        var nodes = ClientConfiguration.newBuilder().setEndpoints(args[0]).setRequestTimeout(Duration.ofSeconds(10)).build();
        var printed = new CountDownLatch(2);
        try (var producer = provider.newProducerBuilder().setClientConfiguration(nodes).build();
                var consumer = provider.newLitePushConsumerBuilder().setClientConfiguration(nodes)
                        .setConsumerGroup("assistants").bindTopic("chats")
                        .setMessageListener(message -> {
                            System.out.println(message.getLiteTopic().orElseThrow() + ": " + UTF_8.decode(message.getBody()));
                            printed.countDown();
                            return ConsumeResult.SUCCESS;
                        })
                        .build()) {
            producer.send(provider.newMessageBuilder().setTopic("chats").setLiteTopic("chat-17")
                    .setBody("how are you?".getBytes(UTF_8)).build());
            consumer.subscribeLite("chat-17");
            printed.await();
        }
    }
}
