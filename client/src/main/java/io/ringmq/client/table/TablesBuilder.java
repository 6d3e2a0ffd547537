package io.ringmq.client.table;

import io.ringmq.client.TlsOptions;
import io.ringmq.client.call.ClientBootstrap;
import io.ringmq.client.call.ClientIds;
import io.ringmq.client.internal.Arguments;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.transport.HandlerTable;
import java.time.Clock;
import java.time.Duration;
import java.util.function.Supplier;

/** Describes and opens {@link Tables}. {@link #nameservers} is required, all else has a default. For one thread. */
public final class TablesBuilder {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    private final ClientBootstrap client = new ClientBootstrap();
    private Duration timeout = DEFAULT_TIMEOUT;

    TablesBuilder() {}

    /**
     * Where the nameservers of the cluster are. Required.
     *
     * @param addresses {@code host:port} of each, separated by semicolons or commas; the port is 9876 unless given
     * @throws IllegalArgumentException if one of them is no address
     */
    public TablesBuilder nameservers(String addresses) {
        client.nameservers(addresses);
        return this;
    }

    /**
     * Speaks TLS with the cluster; plain text unless set.
     *
     * @throws IllegalArgumentException if a certificate or a key can not be used; the text names the file and the way out
     */
    public TablesBuilder tls(TlsOptions options) {
        client.tls(options);
        return this;
    }

    /** Signs every request as this user; none is signed unless set. */
    public TablesBuilder credentials(Credentials user) {
        Arguments.given("credentials", user);
        return credentials(() -> user);
    }

    /**
     * Signs every request with what the supplier gives at that moment, so that a secret can change without a restart.
     *
     * @param current is called now and for each request, on any thread, and must not block; while it fails, its last result is used
     */
    public TablesBuilder credentials(Supplier<Credentials> current) {
        client.credentials(current);
        return this;
    }

    /** Time for all attempts of a call, from 1 ms to a year; 10 s unless set, which outlasts an election. */
    public TablesBuilder timeout(Duration longest) {
        timeout = Arguments.timeout(longest);
        return this;
    }

    /**
     * Makes the client. It connects with its first call.
     *
     * @throws IllegalStateException if something required is missing
     */
    public Tables open() {
        Clock clock = Clock.systemUTC();
        TableCalls calls = new TableCalls(client.networkOfAnyGroup("tables", HandlerTable.EMPTY), timeout.toMillis());
        return new Tables(calls, new Commits(calls, ClientIds.messageIds(clock)::next, clock));
    }
}
