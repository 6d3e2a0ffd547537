package io.ringmq.bench.load.ringmq;

import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.feature.Calls;
import io.ringmq.bench.load.feature.FeatureClient;
import io.ringmq.bench.load.feature.Outgoing;
import io.ringmq.bench.load.feature.Received;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.AdminBuilder;
import io.ringmq.client.consumer.Filter;
import io.ringmq.client.consumer.ReceivedMessage;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Message;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.ProducerBuilder;
import io.ringmq.client.reader.Reader;
import io.ringmq.client.reader.ReaderBuilder;
import io.ringmq.client.request.Replier;
import io.ringmq.client.request.ReplierBuilder;
import io.ringmq.client.request.Reply;
import io.ringmq.client.request.Requester;
import io.ringmq.client.request.RequesterBuilder;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.simple.Delivery;
import io.ringmq.client.simple.SimpleConsumer;
import io.ringmq.client.simple.SimpleConsumerBuilder;
import io.ringmq.client.transaction.Decision;
import io.ringmq.client.transaction.Transaction;
import io.ringmq.client.transaction.TransactionalProducer;
import io.ringmq.client.transaction.TransactionalProducerBuilder;
import io.ringmq.remoting.body.MessageQueue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The features through RingMQ's SDK with its defaults, so producers batch and readers read ahead. */
public final class RingMqFeatures implements FeatureClient {
    /** A filter can pass nothing from the end of a queue, which a reader notices only after a poll. */
    private static final Duration POLL = Duration.ofMillis(2);

    private static final Duration RECEIVE_WAIT = Duration.ofSeconds(1);

    private final Endpoint endpoint;
    private final Producer producer;
    private final TransactionalProducer transactions;
    private final Admin admin;
    private final List<Runnable> closers = new ArrayList<>();
    private @Nullable Requester requester;

    /** Connects under the name of a group that no other client has. */
    public RingMqFeatures(Endpoint endpoint, String group) {
        this.endpoint = endpoint;
        ProducerBuilder sends = Producer.builder().nameservers(endpoint.address());
        RingMqClient.secure(endpoint, sends::tls, sends::credentials);
        producer = sends.group(group).timeout(TIMEOUT).build();
        TransactionalProducerBuilder halves = TransactionalProducer.builder().nameservers(endpoint.address());
        RingMqClient.secure(endpoint, halves::tls, halves::credentials);
        transactions = halves.group(group + "-transactions")
                .checker(_ -> Decision.COMMIT)
                .timeout(TIMEOUT)
                .build();
        AdminBuilder queries = Admin.builder().nameservers(endpoint.address());
        RingMqClient.secure(endpoint, queries::tls, queries::credentials);
        admin = queries.timeout(TIMEOUT).build();
        closers.addAll(List.of(producer::close, transactions::close, admin::close));
    }

    private static <T> T call(Supplier<T> call) throws SendFailedException {
        try {
            return call.get();
        } catch (ClientException e) {
            throw new SendFailedException(e);
        }
    }

    private static Message message(Outgoing outgoing) {
        Message message = new Message(outgoing.topic(), ByteBuffer.wrap(outgoing.body()), outgoing.properties(), 0);
        if (!outgoing.tag().isEmpty()) {
            message = message.withTag(outgoing.tag());
        }
        if (!outgoing.keys().isEmpty()) {
            message = message.withKeys(outgoing.keys().toArray(String[]::new));
        }
        if (outgoing.delayLevel() > 0) {
            message = message.withDelayLevel(outgoing.delayLevel());
        }
        return outgoing.dueMs() > 0 ? message.withDeliveryTime(Instant.ofEpochMilli(outgoing.dueMs())) : message;
    }

    private static Received received(ReceivedMessage message) {
        return new Received(
                Received.numberOf(message.body()),
                String.join(" ", message.keys()),
                message.queueOffset(),
                message.storeTimestampMs(),
                message.reconsumeTimes());
    }

    @Override
    public boolean send(Outgoing outgoing) throws SendFailedException {
        return call(() -> producer.send(message(outgoing))).recallHandle() != null;
    }

    @Override
    public CompletableFuture<?> sendAsync(Outgoing outgoing) throws SendFailedException {
        return call(() -> producer.sendAsync(message(outgoing)));
    }

    @Override
    public void transact(Outgoing outgoing) throws SendFailedException {
        try (Transaction transaction = transactions.begin(message(outgoing))) {
            transaction.commit();
        } catch (ClientException e) {
            throw new SendFailedException(e);
        }
    }

    @Override
    public void startReplier(String group) {
        ReplierBuilder replies = Replier.builder().nameservers(endpoint.address());
        RingMqClient.secure(endpoint, replies::tls, replies::credentials);
        closers.add(replies.group(group)
                .subscribe(endpoint.topic(), "*")
                .startAt(StartPosition.EARLIEST)
                .listener(request -> new Reply(request.body(), Map.of()))
                .start()::close);
        RequesterBuilder requests = Requester.builder().nameservers(endpoint.address());
        RingMqClient.secure(endpoint, requests::tls, requests::credentials);
        requester = requests.group(group + "-requests").timeout(TIMEOUT).build();
        closers.add(requester::close);
    }

    @Override
    public byte[] request(Outgoing outgoing) throws SendFailedException {
        return call(() -> Objects.requireNonNull(requester).request(message(outgoing)))
                .copyBody();
    }

    @Override
    public List<Received> queryByKey(String key) throws SendFailedException {
        return call(() -> admin.messages().byKey(endpoint.topic(), key)).stream()
                .map(message -> new Received(
                        Received.numberOf(ByteBuffer.wrap(message.copyBody())),
                        String.join(" ", message.keys()),
                        message.queueOffset(),
                        message.storedAt().toEpochMilli(),
                        message.reconsumeTimes()))
                .toList();
    }

    @Override
    public Cursor openCursor(int queueId, Selection selection) throws SendFailedException {
        MessageQueue queue =
                new MessageQueue(endpoint.topic(), call(admin::rings).getFirst(), queueId);
        Filter filter = selection.isSql() ? Filter.sql(selection.expression()) : Filter.tags(selection.expression());
        ReaderBuilder builder = Reader.builder().nameservers(endpoint.address());
        RingMqClient.secure(endpoint, builder::tls, builder::credentials);
        Reader reader = call(builder.queues(List.of(queue), filter)
                .startAt(StartPosition.EARLIEST)
                .timeout(TIMEOUT)::open);
        closers.add(reader::close);
        return new ReaderCursor(reader, queue);
    }

    @Override
    public Popper openPopper(String group, int queueId, boolean ordered) throws SendFailedException {
        if (ordered) {
            throw new UnsupportedOperationException("the SDK does not pop in order");
        }
        SimpleConsumerBuilder builder = SimpleConsumer.builder().nameservers(endpoint.address());
        RingMqClient.secure(endpoint, builder::tls, builder::credentials);
        return new SimplePopper(call(builder.group(group)
                .subscribe(endpoint.topic(), "*")
                .startAt(StartPosition.EARLIEST)
                .timeout(TIMEOUT)::open));
    }

    @Override
    public void close() {
        closers.reversed().forEach(Runnable::run);
    }

    private record ReaderCursor(Reader reader, MessageQueue queue) implements Cursor {
        @Override
        public List<Received> next() throws SendFailedException {
            List<ReceivedMessage> found;
            do {
                found = call(() -> reader.poll(BATCH, POLL));
            } while (found.isEmpty() && !reader.isAtEnd());
            return found.stream().map(RingMqFeatures::received).toList();
        }

        @Override
        public boolean isAtEnd() {
            return reader.isAtEnd();
        }

        @Override
        public void seek(long offset) throws SendFailedException {
            call(() -> {
                reader.seek(queue, offset);
                return reader;
            });
        }

        @Override
        public long offsetAt(long timeMs) throws SendFailedException {
            return Objects.requireNonNull(
                    call(() -> reader.offsetsAt(Instant.ofEpochMilli(timeMs))).get(queue));
        }
    }

    private record SimplePopper(SimpleConsumer consumer) implements Popper {
        @Override
        public boolean hasAllQueues() {
            return true;
        }

        @Override
        public List<Received> popAndAcknowledge() throws SendFailedException, InterruptedException {
            List<Delivery> found = call(() -> consumer.receive(BATCH, INVISIBLE, RECEIVE_WAIT));
            Calls.awaitAll(found.stream().map(consumer::acknowledgeAsync).toList());
            return found.stream().map(delivery -> received(delivery.message())).toList();
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
