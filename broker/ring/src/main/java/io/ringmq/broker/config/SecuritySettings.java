package io.ringmq.broker.config;

import io.ringmq.remoting.settings.SettingValues;
import io.ringmq.server.access.AccessSettings;
import io.ringmq.server.access.AddressRange;
import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.access.AuthProxy.GroupMapping;
import io.ringmq.server.settings.ServerKeys;
import io.ringmq.server.settings.SettingKey;
import io.ringmq.server.settings.Settings;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The settings for access control and quotas.
 *
 * @param superUserFile the file with the credentials of a ring's first user
 * @param proxyProtocolFrom the load balancers that may report their clients' addresses
 * @param authProxy the proxies that may name the users of the console
 */
public record SecuritySettings(
        AccessSettings access,
        Optional<Path> superUserFile,
        Quotas quotas,
        List<AddressRange> proxyProtocolFrom,
        AuthProxy authProxy) {
    /** The quotas, which apply to each ring on each node separately. */
    public record Quotas(
            int connectionsPerAddress, int connectionsPerUser, int requestsPerSecond, long bytesPerSecond) {}

    static final SettingKey<Optional<Path>> SUPER_USER_FILE = SettingKey.file(
            "superUserFile",
            "File with the lines `accessKey: NAME` and `secretKey: SECRET`, accessible only to its owner and group. A"
                    + " ring without users creates this super user.");
    private static final SettingKey<List<AddressRange>> PROXY_PROTOCOL_FROM = new SettingKey<>(
            "proxyProtocolFrom",
            "none",
            "IP addresses and blocks such as 10.1.0.0/24, separated by commas, or none",
            "The load balancers that may send a PROXY protocol header (version 1 or 2) to a ring. The header is"
                    + " optional and can claim any client address. A header from any other address closes the"
                    + " connection.",
            SecuritySettings::ranges);
    private static final SettingKey<List<AddressRange>> AUTH_PROXY_FROM = new SettingKey<>(
            "authProxyFrom",
            "none",
            PROXY_PROTOCOL_FROM.bounds(),
            "The reverse proxies that authenticate people for the console and the HTTP API. Every program at these"
                    + " addresses can act as any user. Requires accessControl.",
            SecuritySettings::authProxies);
    private static final SettingKey<String> AUTH_PROXY_USER_HEADER = SettingKey.plain(
            "authProxyUserHeader",
            AuthProxy.NONE.userHeader(),
            "the name of a header",
            "The header in which a proxy of authProxyFrom names the person, who acts as the user of that name.",
            AuthProxy::headerName);
    private static final SettingKey<String> AUTH_PROXY_GROUPS_HEADER = SettingKey.plain(
            "authProxyGroupsHeader",
            AuthProxy.NONE.groupsHeader(),
            "the name of a header",
            "The header in which a proxy of authProxyFrom lists the person's groups, separated by commas.",
            AuthProxy::headerName);
    private static final SettingKey<List<GroupMapping>> AUTH_PROXY_GROUPS = new SettingKey<>(
            "authProxyGroups",
            "none",
            "GROUP=USER, separated by commas, or none",
            "The users for people whose name no user has. The first entry with one of the person's groups applies.",
            SecuritySettings::groupMappings);
    private static final SettingKey<Integer> CONNECTIONS_PER_ADDRESS = SettingKey.integer(
            "maxConnectionsPerAddress",
            5_000,
            10,
            1_000_000,
            "Maximum connections from one IP address to a ring on this node; further ones are closed. This and the"
                    + " limits per user apply only with accessControl=enforcing.");
    private static final SettingKey<Integer> CONNECTIONS_PER_USER = SettingKey.integer(
            "maxConnectionsPerUser",
            10_000,
            1,
            1_000_000,
            "Maximum connections of one user to a ring on this node. Requests on further connections are rejected with"
                    + " SYSTEM_BUSY (2).");
    private static final SettingKey<Integer> REQUESTS_PER_USER = SettingKey.integer(
            "maxRequestsPerUser",
            1_000_000,
            1,
            1_000_000_000,
            "Maximum requests per second of one user to a ring on this node. Further ones are rejected with SYSTEM_BUSY"
                    + " (2).");
    private static final SettingKey<Long> BYTES_PER_USER = SettingKey.bytes(
            "maxBytesPerUser",
            "2GiB",
            1L << 10,
            1L << 40,
            "Like maxRequestsPerUser, for the bytes per second in request and response bodies.");

    static final KeyGroup KEYS = new KeyGroup(
            "Access control",
            ServerKeys.ACCESS_CONTROL,
            SUPER_USER_FILE,
            ServerKeys.SECOND_ADMIN_KEY_FILE,
            PROXY_PROTOCOL_FROM,
            AUTH_PROXY_FROM,
            AUTH_PROXY_USER_HEADER,
            AUTH_PROXY_GROUPS_HEADER,
            AUTH_PROXY_GROUPS,
            CONNECTIONS_PER_ADDRESS,
            CONNECTIONS_PER_USER,
            REQUESTS_PER_USER,
            BYTES_PER_USER);

    static SecuritySettings of(Settings values) {
        return new SecuritySettings(
                ServerKeys.access(values),
                values.get(SUPER_USER_FILE),
                new Quotas(
                        values.get(CONNECTIONS_PER_ADDRESS),
                        values.get(CONNECTIONS_PER_USER),
                        values.get(REQUESTS_PER_USER),
                        values.get(BYTES_PER_USER)),
                values.get(PROXY_PROTOCOL_FROM),
                new AuthProxy(
                        values.get(AUTH_PROXY_FROM),
                        values.get(AUTH_PROXY_USER_HEADER),
                        values.get(AUTH_PROXY_GROUPS_HEADER),
                        values.get(AUTH_PROXY_GROUPS)));
    }

    /** Returns the conflict between these settings, if there is one. */
    Optional<String> problem() {
        return access.mode() == AccessSettings.Mode.DISABLED
                        && !authProxy.from().isEmpty()
                ? Optional.of("authProxyFrom lets a proxy name users, but there are none without accessControl;"
                        + " see docs/how-to/single-sign-on.md")
                : Optional.empty();
    }

    public boolean isBalancer(InetAddress address) {
        return proxyProtocolFrom.stream().anyMatch(range -> range.contains(address.getHostAddress()));
    }

    private static List<AddressRange> authProxies(String written) {
        List<AddressRange> ranges = ranges(written);
        if (ranges.stream().anyMatch(AddressRange::isEverything)) {
            throw new IllegalArgumentException("would let everybody act as any user; name only the proxy's addresses");
        }
        return ranges;
    }

    /** The name of a group may contain spaces. */
    private static List<GroupMapping> groupMappings(String written) {
        String text = SettingValues.plain(written);
        return text.isEmpty() || text.equalsIgnoreCase("none")
                ? List.of()
                : Arrays.stream(text.split("[,;]")).map(GroupMapping::parse).toList();
    }

    private static List<AddressRange> ranges(String written) {
        String text = SettingValues.plain(written);
        return text.isEmpty() || text.equalsIgnoreCase("none")
                ? List.of()
                : Arrays.stream(text.split("[,;\\s]+")).map(AddressRange::parse).toList();
    }
}
