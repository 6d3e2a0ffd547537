package io.ringmq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.server.registration.RegistrationFields.ExternalAddresses;
import io.ringmq.server.settings.ConfigException;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExternalSettingsTest {
    private static final RingEndpoint RING = new RingEndpoint("ring-0", 10911);

    @Test
    void thereAreNoExternalPortsWithoutAnAddress() {
        assertEquals(OptionalInt.empty(), settings("rings=ring-0:60000").portFor(60_000));
        assertEquals(ExternalAddresses.NONE, settings("externalPortOffset=5").addressesOf(RING));
    }

    @Test
    void anAddressWithoutAPortNamesTheExternalPort() {
        assertEquals(
                new ExternalAddresses("n0.invalid:20911", "lb.invalid:20911"),
                settings("externalAddress=n0.invalid ringAddress=in externalRingAddress=lb.invalid")
                        .addressesOf(RING));
        ExternalSettings mapped = settings("externalAddress=n0.invalid:31000 externalPortOffset=100");
        assertEquals("n0.invalid:31000", mapped.addressesOf(RING).address());
        assertEquals(OptionalInt.of(11011), mapped.portFor(RING.port()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            externalAddress=0.0.0.0 | names no host that clients could connect to
            externalAddress=x:1 rings=a:1000;b:1010 | externalAddress has one port for the rings [a, b]
            externalAddress=a=x:1 rings=a:1000;b:1010 | externalAddress lacks the ring b
            externalAddress=c=x:1 | externalAddress names 'c'
            externalAddress=x rings=a:60000 | external port 70000, which is above 65535
            externalAddress=x httpPort=20911 | external port 20911, which is another port of this node
            externalAddress=x embeddedNamesrvPort=911 | external port 10911, which is another port of this node
            externalRingAddress=x ringAddress=y | externalRingAddress needs externalAddress
            externalRingAddress=x externalAddress=y | externalRingAddress needs a ringAddress for ring-0
            """)
    void refusesWithTheCause(String lines, String cause) {
        String message = String.valueOf(
                assertThrows(ConfigException.class, () -> settings(lines)).getMessage());
        assertTrue(message.contains(cause), message);
    }

    @Test
    void refusesAnAddressThatOtherNodesWouldNotRead() {
        assertThrows(ConfigException.class, () -> settings("externalAddress=" + "x".repeat(251)));
    }

    private static ExternalSettings settings(String lines) {
        Map<String, String> keys =
                new HashMap<>(Map.of("nodeId", "n0", "members", "n0=127.0.0.1:7000", "dataDir", "/d"));
        Stream.of(lines.split(" ")).map(line -> line.split("=", 2)).forEach(pair -> keys.put(pair[0], pair[1]));
        return BrokerConfig.of("test", keys).network().external();
    }
}
