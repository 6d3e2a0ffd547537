package io.ringmq.namesrv.route;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.server.registration.RegistrationFields.ExternalAddresses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExternalRoutesTest {
    private final LiveRoutes routes = new LiveRoutes(() -> 0);

    @Test
    void eachSideHasItsOwnReplicasAndStandby() {
        register("a:1", 0, "", "x:1", "");
        register("b:1", 7, "", "x:2", "");

        assertEquals(List.of(Map.of(0L, "a:1", 7L, "b:1"), Map.of(0L, "b:1")), stock(routes.current()));
        assertEquals(List.of(Map.of(0L, "x:1", 7L, "x:2"), Map.of(0L, "x:2")), stock(routes.external()));
    }

    @Test
    void aBrokerWithOneAddressHasItOnBothSides() {
        register("a:1", 0, "", "x:1", "");
        routes.register(Brokers.broker("b:1", 7, 1));

        assertEquals(Map.of(0L, "x:1", 7L, "b:1"), replicas(routes.external()));
    }

    @Test
    void theExternalSideFollowsAFailoverAndAChangedAddress() {
        register("a:1", 0, "", "x:1", "");
        register("b:1", 7, "", "x:2", "");
        routes.apply((table, nowMs) -> table.connectionClosed("a:1", nowMs));
        assertEquals(Map.of(0L, "x:1", 7L, "x:2"), replicas(routes.external()));

        register("b:1", 0, "", "y:2", "");
        assertEquals(Map.of(0L, "y:2"), replicas(routes.external()));
    }

    @Test
    void theInternalRingAddressIsNeverGivenOutside() {
        register("a:1", 0, "in:1", "x:1", "out:1");
        register("b:1", 7, "in:1", "x:2", "");
        assertEquals(Map.of(0L, "x:1", 7L, "x:2"), stock(routes.external()).get(0));

        register("b:1", 7, "in:1", "x:2", "out:1");
        assertEquals(List.of(Map.of(0L, "in:1")), stock(routes.current()));
        assertEquals(List.of(Map.of(0L, "out:1")), stock(routes.external()));
        assertEquals(Map.of(0L, "x:1", 7L, "x:2"), replicas(routes.external()));
    }

    @Test
    void findsAnExternalAddressThatTwoReplicasRegister() {
        BrokerIdentity first = register("a:1", 0, "", "x:1", "");
        assertEquals(Optional.empty(), routes.current().sharingExternalAddress(first));

        register("b:1", 7, "", "x:1", "");
        assertEquals(Optional.of("b:1"), routes.current().sharingExternalAddress(first));
    }

    private BrokerIdentity register(String address, long id, String ring, String external, String externalRing) {
        BrokerRegistration registration =
                Brokers.twoSided(address, id, ring, new ExternalAddresses(external, externalRing));
        routes.register(registration);
        return registration.broker();
    }

    private static Map<Long, String> replicas(RouteTable table) {
        return table.route("t").get(0).brokers().byId();
    }

    private static List<Map<Long, String>> stock(RouteTable table) {
        return table.routeWithStandbys("t").stream()
                .<Map<Long, String>>map(location -> location.brokers().byId())
                .toList();
    }
}
