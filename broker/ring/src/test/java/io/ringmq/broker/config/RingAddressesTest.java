package io.ringmq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RingAddressesTest {
    private static final List<RingEndpoint> RINGS = RingEndpoint.parseList("a:10911;b:10921");

    @ParameterizedTest
    @CsvSource({
        "'', null null",
        "none, null null",
        "mq.example.com, mq.example.com:10911 mq.example.com:10921",
        "fd00::1, fd00::1:10911 fd00::1:10921",
        "[fd00::1], fd00::1:10911 fd00::1:10921",
        "a=x:1; b = [fd00::1]:2, x:1 fd00::1:2",
        "b=10.0.0.9:7, null 10.0.0.9:7"
    })
    void namesAnAddressForEachRing(String text, String expected) {
        RingAddresses addresses = RingAddresses.parse(text);
        assertEquals(Optional.empty(), addresses.problem("ringAddress", RINGS));
        assertEquals(expected, addresses.of(RINGS.get(0)) + " " + addresses.of(RINGS.get(1)));
    }

    @Test
    void barePortRequiresASingleRing() {
        RingAddresses addresses = RingAddresses.parse("lb:9000");
        assertEquals(Optional.empty(), addresses.problem("ringAddress", RINGS.subList(0, 1)));
        assertEquals("lb:9000", addresses.of(RINGS.get(0)));
        assertTrue(addresses.problem("ringAddress", RINGS).orElseThrow().contains("ring=host:port"));
        assertTrue(RingAddresses.parse("c=lb:1")
                .problem("ringAddress", RINGS)
                .orElseThrow()
                .contains("not one of the rings [a, b]"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0.0.0.0",
                "10911",
                "10.0.0.300",
                "10.0.100:10911",
                "lb:",
                "lb:0",
                "x:1;y:2",
                "a=x",
                "a=x:1;a=y:1",
                "a=x:1;b=x:1",
                "tcp://lb:1",
                "10.0.0.9/24"
            })
    void rejectsUnusableAddresses(String text) {
        assertThrows(IllegalArgumentException.class, () -> RingAddresses.parse(text));
    }
}
