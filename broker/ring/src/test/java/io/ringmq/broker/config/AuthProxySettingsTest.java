package io.ringmq.broker.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.settings.ConfigException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthProxySettingsTest {
    private static AuthProxy read(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(Map.of(
                "nodeId", "n0",
                "members", "n0=127.0.0.1:10900",
                "namesrvAddr", "127.0.0.1:9876",
                "dataDir", "data"));
        all.putAll(more);
        return BrokerConfig.of("test", all).security().authProxy();
    }

    @Test
    void noProxyIsTrustedByDefault() {
        assertEquals(AuthProxy.NONE, read(Map.of()));
    }

    @Test
    void theNameOfAGroupMayHaveSpacesAndEqualsSigns() {
        assertEquals(
                List.of(
                        new AuthProxy.GroupMapping("Domain Admins", "admin"),
                        new AuthProxy.GroupMapping("cn=dev", "viewer")),
                read(Map.of("authProxyGroups", "Domain Admins = admin, cn=dev=viewer  # for all"))
                        .groups());
    }

    @ParameterizedTest
    @CsvSource({
        "authProxyFrom, 10.0.0.1, there are none without accessControl",
        "authProxyFrom, 0.0.0.0/0, would let everybody act as any user",
        "authProxyFrom, proxy.example, is neither an IP address nor a block",
        "authProxyUserHeader, X-User:, is not the name of a header",
        "authProxyGroups, platform, is not GROUP=USER",
        "authProxyGroups, =admin, is not GROUP=USER",
        "authProxyGroups, platform=, the name of a user has"
    })
    void aMistakeIsNamed(String key, String value, String problem) {
        String message = String.valueOf(assertThrows(ConfigException.class, () -> read(Map.of(key, value)))
                .getMessage());
        assertTrue(message.contains(key) && message.contains(problem), message);
    }
}
