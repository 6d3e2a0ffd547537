package io.ringmq.bench.load.ringmq;

import io.ringmq.bench.load.client.Endpoint;
import io.ringmq.bench.load.client.KeyValues;
import io.ringmq.bench.load.client.LoadClient;
import io.ringmq.bench.load.client.MessageHandler;
import io.ringmq.bench.load.client.Receiver;
import io.ringmq.bench.load.client.SendFailedException;
import io.ringmq.bench.load.client.Sender;
import io.ringmq.bench.load.client.Tuning;
import io.ringmq.client.TlsOptions;
import io.ringmq.client.compression.Compression;
import io.ringmq.client.consumer.ConsumeOutcome;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.PushConsumerBuilder;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.producer.Producer;
import io.ringmq.client.producer.ProducerBuilder;
import io.ringmq.client.route.ClientException;
import io.ringmq.client.table.Table;
import io.ringmq.client.table.Tables;
import io.ringmq.client.table.TablesBuilder;
import io.ringmq.remoting.access.Credentials;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** The RingMQ SDK. The producer uses the queues in turn, and the push consumer has its defaults. */
public final class RingMqClient implements LoadClient {
    /** A long timeout, as with the other clients, so that the load does not fail because of its own queueing. */
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(10);

    private final Endpoint endpoint;
    private final UnaryOperator<ProducerBuilder> settings;

    private RingMqClient(Endpoint endpoint, UnaryOperator<ProducerBuilder> settings) {
        this.endpoint = endpoint;
        this.settings = settings;
    }

    public static LoadClient plain(Endpoint endpoint) {
        return new RingMqClient(endpoint, producer -> producer);
    }

    /** Returns a client whose producers number their messages, so that a repeated send is stored once. */
    public static LoadClient idempotent(Endpoint endpoint) {
        return new RingMqClient(endpoint, producer -> producer.idempotent(true));
    }

    public static LoadClient compressing(Endpoint endpoint) {
        return new RingMqClient(endpoint, producer -> producer.compressInTransit(true));
    }

    @Override
    public Sender openSender(Tuning tuning, String name) {
        ProducerBuilder builder = settings.apply(Producer.builder())
                .nameservers(endpoint.address())
                .group("load-" + name)
                .compression(compression(tuning.compression()))
                // Compress every size, because the option exists to measure the cost of compression.
                .compressFrom(1);
        if (tuning.style() != Tuning.Style.DEFAULTS) {
            builder.timeout(SEND_TIMEOUT);
        }
        secure(endpoint, builder::tls, builder::credentials);
        return new RingMqSender(builder.build(), endpoint);
    }

    private static Compression compression(Tuning.Compression wanted) {
        return switch (wanted) {
            case NONE -> Compression.NONE;
            case LZ4 -> Compression.LZ4;
            case ZSTD -> Compression.ZSTD;
        };
    }

    @Override
    public Receiver openReceiver(String group, MessageHandler handler) {
        PushConsumerBuilder builder = PushConsumer.builder();
        secure(endpoint, builder::tls, builder::credentials);
        PushConsumer consumer = builder.nameservers(endpoint.address())
                .group(group)
                .subscribe(endpoint.topic(), "*")
                .startAt(StartPosition.EARLIEST)
                .listener(message -> {
                    handler.onMessage(message.body());
                    return ConsumeOutcome.CONSUMED;
                })
                .start();
        return consumer::close;
    }

    @Override
    public KeyValues openTable() {
        TablesBuilder builder = Tables.builder().nameservers(endpoint.address()).timeout(SEND_TIMEOUT);
        secure(endpoint, builder::tls, builder::credentials);
        Tables tables = builder.open();
        Table table = tables.table(endpoint.topic());
        return new KeyValues() {
            @Override
            public void put(String key, byte[] value) throws SendFailedException {
                try {
                    table.put(key, value);
                } catch (ClientException e) {
                    throw new SendFailedException(e);
                }
            }

            @Override
            public boolean get(String key) throws SendFailedException {
                try {
                    return table.get(key).isPresent();
                } catch (ClientException e) {
                    throw new SendFailedException(e);
                }
            }

            @Override
            public void close() {
                tables.close();
            }
        };
    }

    static void secure(Endpoint endpoint, Consumer<TlsOptions> tls, Consumer<Credentials> credentials) {
        Path trusted = endpoint.access().trusted();
        if (trusted != null) {
            tls.accept(TlsOptions.trusting(trusted));
        }
        Path userFile = endpoint.access().userFile();
        if (userFile != null) {
            try {
                credentials.accept(Credentials.read(userFile));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
