package io.ringmq.stock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntUnaryOperator;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.exception.RemotingException;

/**
 * The producers of {@link StockApplications}: a thread for each topic, which sends a message every {@code pause-ms} (100) and does not repeat one that
 * failed. The id of a message is its topic and its number, such as {@code plain-17}.
 *
 * <pre>
 * topic         message n
 * plain
 * ordered       has the key n % 5, whose hash selects the queue
 * transactions  by n % 4: is committed, rolled back, committed when the broker asks, rolled back when it asks
 * delayed       has the option {@code delay-level}; if n is odd and {@code delay-ms} is given, that delay instead
 * poison        a tenth of that rate, after the first {@code poison} (0) at once
 * </pre>
 *
 * <p>Events: {@code acked} with id and broker; {@code failed} as of {@link Producers}.
 */
final class ApplicationProducers implements TransactionListener {
    private static final int PAUSE_MS = 100;
    private static final int KEYS = 5;

    private final Options options;
    private final Events events;
    private final List<Thread> senders = new ArrayList<>();
    private volatile boolean stopped;

    ApplicationProducers(Options options, Events events) {
        this.options = options;
        this.events = events;
    }

    void start() throws MQClientException {
        DefaultMQProducer producer = configureAndStart(new DefaultMQProducer("senders", Clients.signer(options)));
        TransactionMQProducer transactional = new TransactionMQProducer("deciders", Clients.signer(options));
        transactional.setTransactionListener(this);
        configureAndStart(transactional);
        int poison = options.number("poison", 0);
        int pauseMs = options.number("pause-ms", PAUSE_MS);
        stream("plain", n -> pauseMs, producer::send);
        stream(
                "ordered",
                n -> pauseMs,
                message -> producer.send(message, new SelectMessageQueueByHash(), number(message) % KEYS));
        stream("transactions", n -> pauseMs, message -> transactional.sendMessageInTransaction(message, null));
        stream("delayed", n -> pauseMs, message -> producer.send(maybeDelay(message)));
        stream("poison", n -> n < poison ? 0 : 10 * pauseMs, producer::send);
    }

    /** Stops sending. The transactional producer keeps responding to checks. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread sender : senders) {
            sender.join();
        }
    }

    private DefaultMQProducer configureAndStart(DefaultMQProducer producer) throws MQClientException {
        StockApplications.configure(producer, options);
        Clients.start(producer, producer::start);
        return producer;
    }

    private Message maybeDelay(Message message) {
        if (number(message) % 2 == 1 && options.textOrNull("delay-ms") != null) {
            message.getProperties().put("TIMER_DELAY_MS", options.required("delay-ms"));
        } else {
            message.setDelayTimeLevel(Integer.parseInt(options.required("delay-level")));
        }
        return message;
    }

    private void stream(String topic, IntUnaryOperator pauseMs, Send send) {
        Thread sender = new Thread(
                () -> {
                    for (int n = 0; !stopped; n++) {
                        send(send, topic, topic + "-" + n);
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs.applyAsInt(n)));
                    }
                },
                "sender-" + topic);
        senders.add(sender);
        sender.start();
    }

    private void send(Send send, String topic, String id) {
        try {
            SendResult result = send.send(Producers.message(topic, "", id));
            events.emit("acked", "id", id, "broker", result.getMessageQueue().getBrokerName());
        } catch (MQClientException | MQBrokerException | RemotingException | IllegalStateException e) {
            // 5.5 throws the last of these when a nameserver times out.
            Producers.emitFailure(events, id, e);
        } catch (InterruptedException e) {
            stopped = true;
        }
    }

    @Override
    public LocalTransactionState executeLocalTransaction(Message message, Object unused) {
        return number(message) % 4 < 2 ? decision(message) : LocalTransactionState.UNKNOW;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(MessageExt message) {
        return decision(message);
    }

    private static LocalTransactionState decision(Message message) {
        return number(message) % 2 == 0 ? LocalTransactionState.COMMIT_MESSAGE : LocalTransactionState.ROLLBACK_MESSAGE;
    }

    private static int number(Message message) {
        String id = message.getUserProperty(Producers.ID_PROPERTY);
        return Integer.parseInt(id.substring(id.indexOf('-') + 1));
    }

    private interface Send {
        SendResult send(Message message)
                throws MQClientException, MQBrokerException, RemotingException, InterruptedException;
    }
}
