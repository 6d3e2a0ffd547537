package io.ringmq.client.request;

import io.ringmq.client.TlsOptions;
import io.ringmq.client.call.ClientBootstrap;
import io.ringmq.client.call.ClientIds;
import io.ringmq.client.call.ClientNetwork;
import io.ringmq.client.consumer.PushConsumer;
import io.ringmq.client.consumer.PushConsumerBuilder;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.intercept.Interceptor;
import io.ringmq.client.internal.Arguments;
import io.ringmq.client.producer.ReplySender;
import io.ringmq.client.request.Replier.Replies;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.transport.HandlerTable;
import java.time.Clock;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Describes and starts a {@link Replier}. {@link #nameservers}, {@link #group}, {@link #subscribe} and {@link #listener} are required,
 * all else has a default. For one thread.
 */
public final class ReplierBuilder {
    private static final int DEFAULT_MAX_REPLY_BYTES = 4 << 20;

    private final ClientBootstrap client = new ClientBootstrap();
    private final PushConsumerBuilder consumer = PushConsumer.builder();
    private @Nullable ReplyListener listener;
    private int maxReplyBytes = DEFAULT_MAX_REPLY_BYTES;

    ReplierBuilder() {}

    /**
     * Where the nameservers of the cluster are. Required.
     *
     * @param addresses {@code host:port} of each, separated by semicolons or commas; the port is 9876 unless given
     * @throws IllegalArgumentException if one of them is no address
     */
    public ReplierBuilder nameservers(String addresses) {
        client.nameservers(addresses);
        consumer.nameservers(addresses);
        return this;
    }

    /**
     * Speaks TLS with the cluster; plain text unless set.
     *
     * @throws IllegalArgumentException if a certificate or a key can not be used; the text names the file and the way out
     */
    public ReplierBuilder tls(TlsOptions options) {
        client.tls(options);
        consumer.tls(options);
        return this;
    }

    /**
     * The zone that this client runs in, as the setting {@code zone} of brokers names it. It then reads from the replica in that
     * zone. Unless set, brokers look its address up in their {@code zoneNetworks}.
     *
     * @throws IllegalArgumentException if no zone can have this name
     */
    public ReplierBuilder zone(String name) {
        consumer.zone(name);
        return this;
    }

    /** Signs every request as this user; none is signed unless set. */
    public ReplierBuilder credentials(Credentials user) {
        Arguments.given("credentials", user);
        return credentials(() -> user);
    }

    /**
     * Signs every request with what the supplier gives at that moment, so that a secret can change without a restart.
     *
     * @param current is called now and for each request, on any thread, and must not block; while it fails, its last result is used
     */
    public ReplierBuilder credentials(Supplier<Credentials> current) {
        client.credentials(current);
        consumer.credentials(current);
        return this;
    }

    /** Adds an interceptor for metrics or tracing, which sees every request and every reply; there is none unless added. */
    public ReplierBuilder interceptor(Interceptor interceptor) {
        client.interceptor(interceptor);
        return this;
    }

    /** Name of the consumer group. Its members share the requests, and have to subscribe to the same topics and tags. Required. */
    public ReplierBuilder group(String name) {
        client.group(name);
        consumer.group(name);
        return this;
    }

    /**
     * Serves the requests of a topic. Call it once for each topic; at least one is required.
     *
     * @param expression {@code *} for every message, or tags such as {@code a || b}
     */
    public ReplierBuilder subscribe(String topic, String expression) {
        consumer.subscribe(topic, expression);
        return this;
    }

    /** What answers the requests. */
    public ReplierBuilder listener(ReplyListener replyListener) {
        listener = replyListener;
        return this;
    }

    /** Where a group without offsets begins; {@link StartPosition#LATEST} unless set. */
    public ReplierBuilder startAt(StartPosition position) {
        consumer.startAt(position);
        return this;
    }

    /** Threads that call the listener and send its replies, at least 1; 16 unless set. */
    public ReplierBuilder threads(int count) {
        consumer.threads(count);
        return this;
    }

    /** Largest body of a reply, in bytes; 4 MiB unless set. Brokers have a limit of their own. */
    public ReplierBuilder maxReplyBytes(int bytes) {
        maxReplyBytes = Arguments.positive("maxReplyBytes", bytes);
        return this;
    }

    /**
     * Makes the replier, which joins its group and begins to answer.
     *
     * @throws IllegalStateException if something required is missing
     */
    public Replier start() {
        ReplyListener handler = ClientBootstrap.required(listener, "listener(listener)");
        ClientNetwork network = client.network("replier", HandlerTable.EMPTY);
        Replies replies = new Replies(handler, sender(network), client.interceptors());
        try {
            return new Replier(consumer.listener(replies).start(), replies, network);
        } catch (RuntimeException e) {
            network.close();
            throw e;
        }
    }

    private ReplySender sender(ClientNetwork network) {
        Clock clock = Clock.systemUTC();
        return new ReplySender(
                client.group(),
                network.calls(),
                clock,
                ClientIds.messageIds(clock)::next,
                maxReplyBytes,
                ThreadLocalRandom.current().nextInt());
    }
}
