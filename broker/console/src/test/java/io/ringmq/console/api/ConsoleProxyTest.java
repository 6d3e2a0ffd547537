package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.server.access.AddressRange;
import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.access.AuthProxy.GroupMapping;
import io.ringmq.server.access.GuessLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console behind a proxy that signs people on. */
class ConsoleProxyTest extends ConsoleServerFixture {
    ConsoleProxyTest(@TempDir Path directory) {
        super(directory);
    }

    private void trustProxy() throws IOException {
        users.enforced = true;
        users.proxy = new AuthProxy(
                List.of(AddressRange.parse("192.0.2.0/30")),
                "Remote-User",
                "Remote-Groups",
                ',',
                List.of(GroupMapping.parse("平台 组=operator"), GroupMapping.parse("staff=viewer")),
                List.of());
        from = InetAddress.getByName("192.0.2.1");
    }

    @Test
    void theHeadersOfAProxyCountOnlyFromItsAddress() throws IOException {
        users.enforced = true;
        headers.putAll(Map.of("remote-user", "ada", "x-forwarded-user", "ada", "remote-groups", "staff"));
        assertEquals("login-required", code("rings"));
        trustProxy();
        assertEquals("ada", user());
        headers.put("x-forwarded-for", "192.0.2.1");
        for (String other : List.of("192.0.2.4", "127.0.0.1", "::1")) {
            from = InetAddress.getByName(other);
            assertEquals("login-required", code("rings"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"bob;guests, staff;viewer", "bob;staff,平台 组;operator", "bob;staffers;null"})
    void theFirstMappingOfAPersonsGroupsApplies(String person, String groups, String user) throws IOException {
        trustProxy();
        headers.put("remote-user", person);
        headers.put("remote-groups", new String(groups.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        assertEquals(user, user());
    }

    @ParameterizedTest
    @CsvSource({"ada,ada", "'',null", "eve,null"})
    void aSessionEndsWhenTheProxyNamesAnotherPersonOrNobody(String next, String user) throws IOException {
        trustProxy();
        headers.put("remote-user", "bob");
        login("{'user':'admin','secret':'right'}");
        assertEquals("admin", user());
        headers.put("remote-user", next);
        assertEquals(user, user());
        headers.put("remote-user", "bob");
        assertEquals("unknown-proxy-user", code("rings"));
    }

    @ParameterizedTest
    @CsvSource({
        STRANGE_HOST + ",false,403",
        "127.0.0.1.example,false,403",
        STRANGE_HOST + ",true,200",
        "MQ.example:8443,false,200",
        "localhost:5557,false,200",
        "[::1]:5557,false,200"
    })
    void aProxyOnLoopbackCountsOnlyUnderItsOwnNames(String host, boolean encrypted, int status) {
        users.enforced = true;
        users.proxy = new AuthProxy(
                List.of(AddressRange.parse("127.0.0.1")),
                "Remote-User",
                "Remote-Groups",
                ',',
                List.of(),
                List.of("mq.example"));
        tls = encrypted;
        headers.putAll(Map.of("remote-user", "ada", "host", host));
        assertEquals(status, get("rings").status());
    }

    @Test
    void theDescriptionKeepsThePrefixOfAProxy() {
        String api = json(get("openapi.json")).at("/servers/0/url").asText();
        assertEquals(
                "/mq/api/v1/",
                URI.create("https://host/mq/api/v1/openapi.json").resolve(api).getPath());
    }

    @Test
    void aPersonBehindATrustedProxyUsesUpOnlyItsOwnGuesses() throws IOException {
        trustProxy();
        headers.put("remote-user", "eve");
        int checked = 0;
        for (int i = 0; i < 200; i++) {
            headers.put("x-forwarded-for", "10.0.0." + i);
            checked +=
                    send("POST", "session", "{'user':'admin','secret':'wrong'}").status() == 401 ? 1 : 0;
        }
        assertEquals(GuessLimit.PER_CLIENT, checked);
        headers.put("remote-user", "bob");
        login("{'user':'admin','secret':'right'}");
    }

    @Test
    void aNodeWithOutdatedUsersAdmitsNobodyAndKeepsItsSessions() throws IOException {
        trustProxy();
        users.current = false;
        basic("ada:right");
        assertEquals("unavailable", code("rings"));
        headers.put("remote-user", "ada");
        assertEquals("unavailable", code("rings"));
        users.current = true;
        login("{'user':'admin','secret':'right'}");
        users.current = false;
        assertEquals("unavailable", code("rings"));
        users.current = true;
        assertEquals("admin", user());
    }

    @Test
    void groupsWithoutAPersonLetNobodyIn() throws IOException {
        trustProxy();
        headers.put("remote-groups", "staff");
        assertEquals("login-required", code("rings"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"ada\u3000;guests", "\u2003ada;guests", "bob;guests,staff\u3000"})
    void aNameWithAUnicodeSpaceIsAnotherName(String person, String groups) throws IOException {
        trustProxy();
        headers.put("remote-user", new String(person.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        headers.put("remote-groups", new String(groups.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
        assertEquals("unknown-proxy-user", code("rings"));
    }

    @Test
    void aPersonWithoutAUserIsNamedAndCanStillLogIn() throws IOException {
        trustProxy();
        headers.put("remote-user", "bob");
        assertEquals("unknown-proxy-user", code("rings"));
        login("{'user':'admin','secret':'right'}");
        assertEquals("admin", user());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Remote-User", "Remote-Groups"})
    void aProxyThatAddsToTheClientsHeaderLetsNobodyIn(String header) throws IOException {
        trustProxy();
        headers.put("remote-user", "ada");
        repeated.add(header.toLowerCase(Locale.ROOT));
        assertEquals(header, json(get("rings")).at("/error/args/name").asText());
    }

    @Test
    void anotherSiteCannotUseWhatAProxyOrABrowserAdds() throws IOException {
        trustProxy();
        headers.put("sec-fetch-site", "cross-site");
        basic("ada:right");
        assertEquals("cross-origin", code("rings"));
        headers.put("remote-user", "ada");
        assertEquals("cross-origin", code("rings"));
    }
}
