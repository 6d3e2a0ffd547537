package io.ringmq.admin.balancer;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The values of a cluster for the example in {@code packaging/one-address/haproxy.cfg}. Files are named as haproxy reads them, with
 * any quotes.
 *
 * @param authority the file with which health checks verify the nodes; null if the checks use no TLS
 * @param certificate the file with the certificate and key that health checks show; null if the nodes ask for none
 * @param electionTimeoutMs the nodes' setting, which the health checks follow; null if it is not set
 */
public record HaproxyConfig(
        String luaFilter,
        @Nullable String authority,
        @Nullable String certificate,
        @Nullable Long electionTimeoutMs,
        List<Frontend> frontends) {
    /** Clients up to 4.4 connect to a port this far below the one in the route. */
    public static final int VIP_DISTANCE = 2;

    private static final String EXAMPLE_RING = "ring-0";
    private static final Pattern FIRST_NODE = Pattern.compile(".*\\bn0\\b.*");
    private static final Pattern OTHER_NODES = Pattern.compile("(?m)^.*server n[12] .*\\n");

    /**
     * The address of one ring.
     *
     * @param host the address to listen on; empty for all
     * @param proxyProtocol whether the nodes accept a header with the client's address
     */
    public record Frontend(String ring, String host, int port, boolean proxyProtocol, List<Server> servers) {
        /** haproxy allows no '@' in a name, and no ring has a dot. */
        private String sectionName() {
            return ring.replace('@', '.');
        }
    }

    /** A node of a ring. */
    public record Server(String id, String host, int clientPort, int httpPort) {}

    /** Returns the sections of the example with these values, and those of a ring once for each frontend. */
    public String fill(String example) {
        String head = example.substring(example.indexOf("global\n"), example.indexOf("# The rest is for one ring."));
        String ring = OTHER_NODES
                .matcher(example.substring(example.indexOf("frontend " + EXAMPLE_RING + "\n")))
                .replaceAll("");
        String text = withTls(head.replace("/opt/ringmq/one-address/haproxy.lua", luaFilter), authority, certificate)
                + frontends.stream().map(frontend -> fill(ring, frontend)).collect(Collectors.joining("\n"));
        return electionTimeoutMs == null
                ? text
                : text.replaceAll(
                        "(timeout connect|timeout check|check inter) \\d+ms", "$1 " + electionTimeoutMs + "ms");
    }

    private static String fill(String sections, Frontend frontend) {
        Map<String, String> values = Map.of(
                "?ring=" + EXAMPLE_RING,
                "?ring=" + frontend.ring,
                EXAMPLE_RING,
                frontend.sectionName(),
                "192.0.2.100:10911",
                frontend.host + ":" + frontend.port,
                "192.0.2.100:10909",
                frontend.host + ":" + (frontend.port - VIP_DISTANCE),
                " send-proxy-v2",
                frontend.proxyProtocol ? " send-proxy-v2" : "");
        return sections.lines()
                .map(line -> FIRST_NODE.matcher(line).matches()
                        ? frontend.servers.stream()
                                .map(server -> fill(line, frontend.sectionName(), server))
                                .collect(Collectors.joining("\n"))
                        : substitute(line, values))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    private static String fill(String line, String sectionName, Server server) {
        return substitute(
                line,
                Map.of(
                        EXAMPLE_RING,
                        sectionName,
                        "n0",
                        server.id,
                        "192.0.2.10",
                        server.host,
                        "10911",
                        String.valueOf(server.clientPort),
                        "5557",
                        String.valueOf(server.httpPort)));
    }

    /** Switches the health checks of an example to TLS, unless {@code authority} is null. */
    public static String withTls(String example, @Nullable String authority, @Nullable String certificate) {
        if (authority == null) {
            return example;
        }
        String text = example.replace("#default-server check-ssl", "default-server check-ssl")
                .replace("/etc/ringmq/authority.pem", authority)
                .replace("If the nodes use TLS, remove the # below. It affects", "TLS affects");
        return certificate == null
                ? text
                : text.replace("#default-server crt /etc/ringmq/haproxy.pem", "default-server crt " + certificate);
    }

    /** Replaces the keys with their values in one pass, so that no value is taken for a key. */
    public static String substitute(String text, Map<String, String> values) {
        String keys = values.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile(keys)
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(values.getOrDefault(found.group(), "")));
    }
}
