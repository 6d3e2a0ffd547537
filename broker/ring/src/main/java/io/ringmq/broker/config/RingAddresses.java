package io.ringmq.broker.config;

import io.ringmq.remoting.settings.SettingValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The value of a setting, such as {@code ringAddress}, that gives each of a node's rings an address.
 *
 * @param host the host for all rings, or null
 * @param port the port that goes with {@code host} if there is only one ring; 0 to use each ring's own port
 * @param byRing {@code host:port} by ring; empty if {@code host} is set
 */
public record RingAddresses(@Nullable String host, int port, Map<String, String> byRing) {
    private static final RingAddresses NONE = new RingAddresses(null, 0, Map.of());
    private static final int MAX_HOST = 253;
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])";
    private static final String IPV4 = OCTET + "(\\." + OCTET + "){3}";

    static RingAddresses parse(String text) {
        if (text.isEmpty() || text.equalsIgnoreCase("none")) {
            return NONE;
        }
        List<String> parts = SettingValues.list(text);
        if (parts.size() == 1 && !text.contains("=")) {
            boolean hasPort = text.matches("[^:]*:[^:]*|.*]:.*");
            HostPort parsed = endpoint(hasPort ? parts.get(0) : parts.get(0) + ":1", text);
            return new RingAddresses(parsed.host(), hasPort ? parsed.port() : 0, Map.of());
        }
        Map<String, String> byRing = new TreeMap<>();
        for (String part : parts) {
            int sign = part.indexOf('=');
            if (sign <= 0) {
                throw new IllegalArgumentException(
                        "'" + part + "' is not of the form ring=host:port; a ring has one address");
            }
            HostPort parsed = endpoint(part.substring(sign + 1), part);
            String address = parsed.host() + ":" + parsed.port();
            if (byRing.containsValue(address) || byRing.put(part.substring(0, sign), address) != null) {
                throw new IllegalArgumentException("gives a ring or an address twice: " + part);
            }
        }
        return new RingAddresses(null, 0, byRing);
    }

    private static HostPort endpoint(String text, String written) {
        if (text.contains("/")) {
            throw new IllegalArgumentException(
                    "'" + written + "' has a '/'; write a host without a scheme or a prefix length");
        }
        HostPort endpoint = HostPort.parse(text);
        if (NetworkSettings.isWildcard(endpoint.host())
                || (endpoint.host().matches("[0-9.]+") && !endpoint.host().matches(IPV4))
                || endpoint.host().length() > MAX_HOST) {
            throw new IllegalArgumentException("'" + written
                    + "' names no host that clients could connect to; write the name or address that they use");
        }
        return endpoint;
    }

    boolean isGiven() {
        return !equals(NONE);
    }

    /** Returns the conflict between this setting and the node's rings, if there is one. */
    Optional<String> problem(String key, List<RingEndpoint> rings) {
        List<String> names = rings.stream().map(RingEndpoint::name).toList();
        if (port != 0 && names.size() > 1) {
            return Optional.of(key + " has one port for the rings " + names
                    + "; leave the port out, or write ring=host:port for each");
        }
        return byRing.keySet().stream()
                .filter(name -> !names.contains(name))
                .findFirst()
                .map(name -> key + " names '" + name + "', which is not one of the rings " + names + "; correct it");
    }

    /** Returns the {@code host:port} of a ring, or null if it has none. */
    public @Nullable String of(RingEndpoint ring) {
        return host == null ? byRing.get(ring.name()) : host + ":" + (port == 0 ? ring.port() : port);
    }

    /** Returns the value as it is written in the settings. */
    @Override
    public String toString() {
        if (host != null) {
            return port == 0 ? host : bracketed(host + ":" + port);
        }
        return byRing.isEmpty()
                ? "none"
                : byRing.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + bracketed(entry.getValue()))
                        .collect(Collectors.joining(";"));
    }

    /** Puts the host of a {@code host:port} in brackets if it is an IPv6 address. */
    private static String bracketed(String address) {
        return address.replaceFirst("^(.*:.*)(:\\d+)$", "[$1]$2");
    }
}
