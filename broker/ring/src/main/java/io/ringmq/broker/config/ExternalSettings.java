package io.ringmq.broker.config;

import io.ringmq.remoting.settings.SettingValues;
import io.ringmq.server.registration.RegistrationFields.ExternalAddresses;
import io.ringmq.server.settings.SettingKey;
import io.ringmq.server.settings.Settings;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The settings for clients outside the cluster's network.
 *
 * @param addresses the addresses at which they reach this node
 * @param ringAddresses the addresses at which their stock clients reach any replica of a ring
 * @param portOffset the distance of each external port above its internal one
 * @param internalPorts the ports that the node's other settings name
 */
public record ExternalSettings(
        RingAddresses addresses, RingAddresses ringAddresses, int portOffset, Set<Integer> internalPorts) {
    private static final int MAX_PORT = 65_535;

    /** The longest text that nodes report to each other. */
    private static final int MAX_ADDRESS_CHARS = 256;

    private static final String FORMS = "host, host:port for one ring, ring=host:port separated by ';', or none";

    static final SettingKey<RingAddresses> ADDRESS = new SettingKey<>(
            "externalAddress",
            "none",
            FORMS,
            "The address at which [clients outside](../how-to/external-clients.md) reach this node. It opens the"
                    + " external ports, and without a port it names those. The name need not resolve.",
            text -> RingAddresses.parse(SettingValues.plain(text)));
    static final SettingKey<RingAddresses> RING_ADDRESS = new SettingKey<>(
            "externalRingAddress",
            "none",
            FORMS,
            "Like ringAddress, for stock clients outside. It needs externalAddress and ringAddress.",
            text -> RingAddresses.parse(SettingValues.plain(text)));
    static final SettingKey<Integer> PORT_OFFSET = SettingKey.integer(
            "externalPortOffset",
            10_000,
            1,
            MAX_PORT - 1,
            "The external port of a ring, or of the embedded nameserver, is its own port plus this number.");

    static ExternalSettings of(Settings values, NodeSettings node) {
        IntStream optional = Stream.of(
                        Keys.EMBEDDED_NAMESERVER, Keys.HTTP_PORT, Keys.GRPC_PORT, MonitoringSettings.HEALTH_PORT)
                .flatMapToInt(key -> values.get(key).stream());
        IntStream always = IntStream.concat(
                IntStream.of(node.self().port()), node.rings().stream().mapToInt(RingEndpoint::port));
        return new ExternalSettings(
                values.get(ADDRESS),
                values.get(RING_ADDRESS),
                values.get(PORT_OFFSET),
                IntStream.concat(optional, always).boxed().collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns the external port that belongs to an internal one, or empty if the node has no external address. */
    public OptionalInt portFor(int internalPort) {
        return addresses.isGiven() ? OptionalInt.of(internalPort + portOffset) : OptionalInt.empty();
    }

    /** Returns the external addresses of a ring on this node. */
    public ExternalAddresses addressesOf(RingEndpoint ring) {
        RingEndpoint external = new RingEndpoint(ring.name(), ring.port() + portOffset);
        return new ExternalAddresses(
                Objects.requireNonNullElse(addresses.of(external), ""),
                Objects.requireNonNullElse(ringAddresses.of(external), ""));
    }

    /** Returns this node's external {@code host:port} by ring, or an empty map if it has none. */
    public Map<String, String> byRing(List<RingEndpoint> rings) {
        Map<String, String> byRing = new TreeMap<>();
        if (addresses.isGiven()) {
            rings.forEach(ring -> byRing.put(ring.name(), addressesOf(ring).address()));
        }
        return byRing;
    }

    /** Returns the conflict between these settings and the node's, if there is one. */
    Optional<String> problem(NodeSettings node) {
        if (!addresses.isGiven()) {
            return ringAddresses.isGiven()
                    ? Optional.of("externalRingAddress needs externalAddress, by which the SDK and the tools reach this"
                            + " node; set that too")
                    : Optional.empty();
        }
        IntStream ports =
                IntStream.concat(node.rings().stream().mapToInt(RingEndpoint::port), node.nameserverPort().stream());
        return addresses
                .problem(ADDRESS.name(), node.rings())
                .or(() -> ringAddresses.problem(RING_ADDRESS.name(), node.rings()))
                .or(() -> ports.boxed()
                        .flatMap(port -> portProblem(port).stream())
                        .findFirst())
                .or(() -> node.rings().stream()
                        .flatMap(ring -> ringProblem(ring, node).stream())
                        .findFirst());
    }

    private Optional<String> portProblem(int internalPort) {
        int port = internalPort + portOffset;
        if (port <= MAX_PORT && !internalPorts.contains(port)) {
            return Optional.empty();
        }
        return Optional.of("externalPortOffset " + portOffset + " gives port " + internalPort + " the external port "
                + port + ", which is " + (port > MAX_PORT ? "above " + MAX_PORT : "another port of this node")
                + "; choose another offset");
    }

    private Optional<String> ringProblem(RingEndpoint ring, NodeSettings node) {
        ExternalAddresses external = addressesOf(ring);
        if (external.address().isEmpty()) {
            return Optional.of(
                    "externalAddress lacks the ring " + ring.name() + "; write ring=host:port for each ring");
        }
        if (external.address().length() > MAX_ADDRESS_CHARS) {
            return Optional.of("externalAddress has more than " + MAX_ADDRESS_CHARS + " characters with its port;"
                    + " use a shorter name");
        }
        return !external.ringAddress().isEmpty() && node.ringAddresses().of(ring) == null
                ? Optional.of("externalRingAddress needs a ringAddress for " + ring.name()
                        + ", which makes every replica serve all requests; set that too")
                : Optional.empty();
    }
}
