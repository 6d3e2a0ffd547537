package io.ringmq.client.call;

import io.ringmq.client.TlsOptions;
import io.ringmq.client.intercept.Interceptor;
import io.ringmq.client.intercept.Interceptors;
import io.ringmq.client.internal.Arguments;
import io.ringmq.client.internal.Internal;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.header.ZoneFields;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.transport.ClientOptions;
import io.ringmq.remoting.transport.ClientTls;
import io.ringmq.remoting.transport.ConnectionListener;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RemotingClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** What each builder is told first, where the cluster is and the name of a group, and what follows from it. For one thread. */
@Internal
public final class ClientBootstrap {
    private List<String> nameservers = List.of();
    private final List<Interceptor> interceptors = new ArrayList<>();
    private @Nullable String group;
    private @Nullable String zone;
    private @Nullable ClientTls tls;
    private UnaryOperator<Command> signer = UnaryOperator.identity();

    /**
     * All nameservers of the cluster as {@code host:port}, separated by semicolons or commas; the port is 9876 unless given.
     *
     * @throws IllegalArgumentException if one of them is no address, and why
     */
    public void nameservers(String addresses) {
        nameservers = ClientIds.addresses(Arguments.given("nameservers", addresses));
    }

    /**
     * Speaks TLS.
     *
     * @throws IllegalArgumentException if a file can not be used, and why
     */
    public void tls(TlsOptions options) {
        tls = Arguments.given("tls", options).open();
    }

    /** Signs every request with what the supplier gives at that moment. */
    public void credentials(Supplier<Credentials> current) {
        signer = new Signer(Arguments.given("credentials", current));
    }

    /** Signs what does not go through the {@linkplain #network network}, such as a request over a broker's own connection. */
    public UnaryOperator<Command> signer() {
        return signer;
    }

    /**
     * Name of the group.
     *
     * @throws IllegalArgumentException if brokers take no group of this name, and why
     */
    public void group(String name) {
        String reason = GroupNames.reasonInvalid(Arguments.given("group", name));
        if (reason != null) {
            throw new IllegalArgumentException("group '" + name + "': " + reason);
        }
        group = name;
    }

    /**
     * The group's name.
     *
     * @throws IllegalStateException if none was given
     */
    public String group() {
        return required(group, "group(name)");
    }

    /** The group's name; null if none was given. */
    public @Nullable String groupIfGiven() {
        return group;
    }

    /** The group's name for a client that only sends: the protocol demands one, but brokers keep nothing for it. */
    public String producerGroup() {
        return group == null ? GroupNames.DEFAULT_PRODUCER : group;
    }

    /**
     * The zone of the client.
     *
     * @throws IllegalArgumentException if no zone can have this name
     */
    public void zone(String name) {
        zone = ZoneFields.requireName(Arguments.given("zone", name));
    }

    /** The way of a client's pulls. */
    public ZonePulls pulls(ClientNetwork network) {
        return new ZonePulls(network.calls(), zone);
    }

    /** Adds an interceptor behind the others. */
    public void interceptor(Interceptor interceptor) {
        interceptors.add(Arguments.given("interceptor", interceptor));
    }

    /** The interceptors for one client. */
    public Interceptors interceptors() {
        return new Interceptors(interceptors, group == null ? "" : group, () -> System.nanoTime());
    }

    /**
     * Makes a network for one client, who closes it.
     *
     * @param kind of client, for the names of its threads
     * @param handlers serve what brokers ask of the client
     * @throws IllegalStateException if nameservers or group were not given
     */
    public ClientNetwork network(String kind, HandlerTable handlers) {
        required(group, "group(name)");
        return networkOfAnyGroup(kind, handlers);
    }

    /** As {@link #network}, for a client that needs no group. */
    public ClientNetwork networkOfAnyGroup(String kind, HandlerTable handlers) {
        return new ClientNetwork(
                group == null ? kind : kind + "-" + group,
                required(nameservers.isEmpty() ? null : nameservers, "nameservers(addresses)"),
                loops -> new RemotingClient(
                        ClientOptions.defaults(), handlers, loops, ConnectionListener.NONE, tls, signer),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()),
                () -> ThreadLocalRandom.current().nextDouble());
    }

    /**
     * What a builder cannot do without.
     *
     * @param call of the builder that gives it
     * @throws IllegalStateException if it was not given
     */
    public static <T> T required(@Nullable T value, String call) {
        if (value == null) {
            throw new IllegalStateException("something is missing; call " + call);
        }
        return value;
    }
}
