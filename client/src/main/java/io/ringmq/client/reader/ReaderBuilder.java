package io.ringmq.client.reader;

import io.ringmq.client.TlsOptions;
import io.ringmq.client.call.Answers;
import io.ringmq.client.call.ClientBootstrap;
import io.ringmq.client.call.ClientNetwork;
import io.ringmq.client.consumer.Filter;
import io.ringmq.client.consumer.Start;
import io.ringmq.client.consumer.StartPosition;
import io.ringmq.client.consumer.Subscriptions;
import io.ringmq.client.intercept.Interceptor;
import io.ringmq.client.internal.Arguments;
import io.ringmq.client.reader.ReadAhead.Buffer;
import io.ringmq.client.reader.Sources.Source;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.MessageQueue;
import io.ringmq.remoting.transport.HandlerTable;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Describes and opens a {@link Reader}. {@link #nameservers} and a {@link #topic} or {@link #queues} are required, all else has a
 * default. For one thread.
 */
public final class ReaderBuilder {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Buffer DEFAULT_BUFFER = new Buffer(32_768, 64L << 20);
    private static final int NEW_QUEUES_SECONDS = 2;

    private final ClientBootstrap client = new ClientBootstrap();
    private final Subscriptions subscriptions = new Subscriptions();

    /** By topic; empty for all of its queues. */
    private final Map<String, Set<MessageQueue>> chosen = new HashMap<>();

    private Start start = Start.of(StartPosition.LATEST);
    private Duration timeout = DEFAULT_TIMEOUT;
    private Buffer buffer = DEFAULT_BUFFER;

    ReaderBuilder() {}

    /**
     * Where the nameservers of the cluster are. Required.
     *
     * @param addresses {@code host:port} of each, separated by semicolons or commas; the port is 9876 unless given
     * @throws IllegalArgumentException if one of them is no address
     */
    public ReaderBuilder nameservers(String addresses) {
        client.nameservers(addresses);
        return this;
    }

    /**
     * Speaks TLS with the cluster; plain text unless set.
     *
     * @throws IllegalArgumentException if a certificate or a key can not be used; the text names the file and the way out
     */
    public ReaderBuilder tls(TlsOptions options) {
        client.tls(options);
        return this;
    }

    /**
     * The zone that this client runs in, as the setting {@code zone} of brokers names it. It then reads from the replica in that
     * zone. Unless set, brokers look its address up in their {@code zoneNetworks}.
     *
     * @throws IllegalArgumentException if no zone can have this name
     */
    public ReaderBuilder zone(String name) {
        client.zone(name);
        return this;
    }

    /** Signs every request as this user; none is signed unless set. */
    public ReaderBuilder credentials(Credentials user) {
        Arguments.given("credentials", user);
        return credentials(() -> user);
    }

    /**
     * Signs every request with what the supplier gives at that moment, so that a secret can change without a restart.
     *
     * @param current is called now and for each request, on any thread, and must not block; while it fails, its last result is used
     */
    public ReaderBuilder credentials(Supplier<Credentials> current) {
        client.credentials(current);
        return this;
    }

    /** Adds an interceptor for metrics or tracing; there is none unless added. */
    public ReaderBuilder interceptor(Interceptor interceptor) {
        client.interceptor(interceptor);
        return this;
    }

    /**
     * The group whose offsets the reader starts from and commits; none unless set. Consumers of the same group would overwrite these
     * offsets, so do not run both at a time.
     *
     * @throws IllegalArgumentException if brokers take no group of this name; the text says why
     */
    public ReaderBuilder group(String name) {
        client.group(name);
        return this;
    }

    /** As {@link #topic(String, Filter)} for every message. */
    public ReaderBuilder topic(String topic) {
        return topic(topic, Filter.all());
    }

    /**
     * Reads all queues of a topic, also those that are added later. Call it once for each topic.
     *
     * @throws IllegalArgumentException if no topic can have the name, or if the topic was given before
     */
    public ReaderBuilder topic(String topic, Filter filter) {
        add(topic, Set.of(), filter);
        return this;
    }

    /** As {@link #queues(Collection, Filter)} for every message. */
    public ReaderBuilder queues(Collection<MessageQueue> queues) {
        return queues(queues, Filter.all());
    }

    /**
     * Reads these queues and no others of their topics.
     *
     * @throws IllegalArgumentException if there is none, or if one of their topics was given before
     */
    public ReaderBuilder queues(Collection<MessageQueue> queues, Filter filter) {
        Arguments.positive(
                "the number of queues", Arguments.given("queues", queues).size());
        queues.stream()
                .collect(Collectors.groupingBy(MessageQueue::topic, Collectors.toUnmodifiableSet()))
                .forEach((topic, own) -> add(topic, own, filter));
        return this;
    }

    /** Where to begin in a queue without an offset of the group; {@link StartPosition#LATEST} unless set. */
    public ReaderBuilder startAt(StartPosition position) {
        start = Start.of(position);
        return this;
    }

    /** As {@link #startAt(StartPosition)}: at the first message that was stored at a time or later, or else at the end. */
    public ReaderBuilder startAt(Instant time) {
        start = Start.at(time);
        return this;
    }

    /** Time for all attempts of a request for routes or offsets, or of a commit, from 1 ms to a year; 5 s unless set. */
    public ReaderBuilder timeout(Duration longest) {
        timeout = Arguments.timeout(longest);
        return this;
    }

    /**
     * Most that is read ahead, over all queues, which have equal shares. A share has room for at least one message, and the bytes of
     * the whole are exceeded by at most one answer of a broker.
     *
     * @param messages at least 1; 32,768 unless set
     * @param bytes at least 1; 64 MiB unless set
     */
    public ReaderBuilder buffer(int messages, long bytes) {
        buffer = new Buffer(
                Arguments.positive("the number of buffered messages", messages),
                Arguments.positive("the number of buffered bytes", bytes));
        return this;
    }

    /**
     * Makes the reader, and waits until its position in every queue is fixed: it gets every message that is sent after this call.
     *
     * @throws io.ringmq.client.route.TopicNotFoundException if no broker had a topic until the timeout
     * @throws io.ringmq.client.route.ClientException if a broker refuses the reader, or a ring does not answer in time
     * @throws IllegalArgumentException if a broker finds an error in an SQL92 filter
     * @throws IllegalStateException if something required is missing
     */
    public Reader open() {
        if (chosen.isEmpty()) {
            throw new IllegalStateException("nothing to read; call topic(name) or queues(queues)");
        }
        Clock clock = Clock.systemUTC();
        List<Source> topics = subscriptions.list(clock.millis()).stream()
                .map(subscription -> new Source(subscription, chosen.getOrDefault(subscription.topic(), Set.of())))
                .toList();
        ClientNetwork network = client.networkOfAnyGroup("reader", HandlerTable.EMPTY);
        ReaderRequests requests =
                new ReaderRequests(network.calls(), client.pulls(network), client.groupIfGiven(), timeout.toMillis());
        ReadAhead readAhead = new ReadAhead(requests, network, buffer);
        Sources sources = new Sources(topics, requests, readAhead, clock);
        Reader reader = new Reader(network, requests, readAhead, sources, client.interceptors());
        try {
            Answers.await(sources.open(start));
        } catch (RuntimeException e) {
            reader.close();
            throw e;
        }
        network.every(NEW_QUEUES_SECONDS, sources::refresh);
        return reader;
    }

    private void add(String topic, Set<MessageQueue> queues, Filter filter) {
        if (chosen.containsKey(topic)) {
            throw new IllegalArgumentException(
                    "topic '" + topic + "' is given twice; name all its queues and tags in one call");
        }
        subscriptions.add(topic, filter);
        chosen.put(topic, queues);
    }
}
