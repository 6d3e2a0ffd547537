package io.ringmq.stock;

import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * Runs push consumers of the remoting client 5.x as {@link Members}, with the client's default intervals.
 *
 * <p>Option: {@code namesrv}. Options of a member: {@code kind} concurrent, ordered or pop; {@code topic}; {@code expression}
 * or {@code sql}; {@code threads}; {@code user} and {@code secret}. Members with the same {@code instance} share their client
 * id, and within a process their connections.
 */
final class StockGroups {
    private static final long INVISIBLE_MS = 300_000;

    private StockGroups() {}

    public static void main(String[] args) {
        // On a busy machine, one late response would otherwise close the connection that all groups share.
        System.setProperty("com.rocketmq.remoting.client.closeSocketIfTimeout", "false");
        Program.run(
                List.of(args),
                (options, events) -> new Members(
                                (member, listener) -> start(options.required("namesrv"), member, listener), events)
                        .serve(1));
    }

    private static AutoCloseable start(String namesrv, Options member, StagedListener listener)
            throws MQClientException, ReflectiveOperationException {
        DefaultMQPushConsumer consumer = Clients.pushConsumer(member.required("group"), member);
        consumer.setNamesrvAddr(namesrv);
        consumer.setInstanceName(member.required("instance"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setConsumeThreadMin(member.number("threads", 4));
        consumer.setConsumeThreadMax(member.number("threads", 4));
        consumer.subscribe(member.required("topic"), Clients.selector(member));
        String kind = member.required("kind");
        if (kind.equals("pop")) {
            StockPopConsumer.set(consumer, "setClientRebalance", boolean.class, false);
            StockPopConsumer.set(consumer, "setPopInvisibleTime", long.class, INVISIBLE_MS);
        }
        if (kind.equals("ordered")) {
            consumer.registerMessageListener((List<MessageExt> messages, ConsumeOrderlyContext context) ->
                    listener.consume(messages.get(0).getTags())
                            ? ConsumeOrderlyStatus.SUCCESS
                            : ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT);
        } else {
            consumer.registerMessageListener((List<MessageExt> messages, ConsumeConcurrentlyContext context) ->
                    listener.consume(messages.get(0).getTags())
                            ? ConsumeConcurrentlyStatus.CONSUME_SUCCESS
                            : ConsumeConcurrentlyStatus.RECONSUME_LATER);
        }
        consumer.setMqClientApiTimeout(Clients.ROUTE_TIMEOUT_MS);
        consumer.start();
        return consumer::shutdown;
    }
}
