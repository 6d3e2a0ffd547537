package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ConnectionFailedException;
import io.ringmq.server.access.AddressRange;
import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.access.AuthProxy.GroupMapping;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.http.HttpResponse;
import io.ringmq.server.inspect.RecordJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console's authentication and request checks, with a cluster that never responds. */
class ConsoleServerTest {
    private static final String KEY = "0123456789abcdef0123456789abcdef";
    private static final String STRANGE_HOST = "rebound.example:5557";

    private final AtomicLong uptimeMs = new AtomicLong();
    private final Map<String, String> headers =
            new HashMap<>(Map.of("host", "localhost:5557", "content-type", "application/json"));
    private final TestUsers users = new TestUsers();
    private final ConsoleServer server;
    private final Set<String> repeated = new HashSet<>();
    private boolean tls = true;
    private InetAddress from = InetAddress.getLoopbackAddress();
    private volatile CompletableFuture<Command> response =
            CompletableFuture.failedFuture(new ConnectionFailedException("no network"));

    ConsoleServerTest(@TempDir Path directory) {
        ClusterView.LocalNode home = new ClusterView.LocalNode(
                "c", "n0", List.of("ns:1"), Map.of("a:1", "n0"), Map.of("ring-0", "a:2"), AdminKey.of(KEY));
        ClusterView cluster = new ClusterView(
                home,
                (address, request, timeoutMs) -> response.copy().orTimeout(timeoutMs, TimeUnit.MILLISECONDS),
                new ClusterView.Time(Clock.systemUTC(), uptimeMs::get),
                new Random(1));
        server = new ConsoleServer(cluster, users, directory, new Random(2));
    }

    @AfterEach
    void close() {
        server.close();
    }

    private HttpResponse send(String method, String target, String body) {
        String[] parts = target.split("[?&]");
        Map<String, String> query = Stream.of(parts)
                .skip(1)
                .map(pair -> pair.split("="))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        return server.handle(new HttpRequest(
                        method,
                        target.startsWith("/") ? parts[0] : "/api/v1/" + parts[0],
                        query,
                        Map.copyOf(headers),
                        repeated,
                        body.replace('\'', '"').getBytes(StandardCharsets.UTF_8),
                        new InetSocketAddress(from, 1),
                        tls))
                .join();
    }

    private HttpResponse get(String target) {
        return send("GET", target, "");
    }

    private static JsonNode json(HttpResponse response) {
        return RecordJson.decode(ByteBuffer.wrap(response.body()), JsonNode.class);
    }

    private String login(String body) {
        String cookie =
                Objects.requireNonNull(send("POST", "session", body).headers().get("Set-Cookie"));
        headers.put("cookie", "other=1; " + cookie.split(";")[0]);
        return cookie;
    }

    private String loginWithKey() {
        return login("{'adminKey':'" + KEY + "'}");
    }

    @Test
    void localClientsMayReadButNotChange() {
        assertEquals(200, get("rings").status());
        for (String action : List.of("reset-offsets", "resend", "transfer-leader", "maintenance", "rolling-restart")) {
            assertEquals(403, send("POST", "actions/" + action, "{}").status(), action);
        }
        assertEquals(403, send("DELETE", "actions/rolling-restart", "").status());
    }

    @ParameterizedTest
    @CsvSource({"host," + STRANGE_HOST, "host,localhost.example", "host,127.0.0.1.example", "x-forwarded-for,192.0.2.1"
    })
    void anotherHostNameOrAProxyNeedsALogin(String header, String value) {
        headers.put(header, value);
        assertEquals(401, get("rings").status());
        assertTrue(loginWithKey().endsWith("; HttpOnly; SameSite=Strict; Secure"));
        assertEquals(200, get("rings").status());
        send("DELETE", "session", "");
        assertEquals(401, get("rings").status());
    }

    @ParameterizedTest
    @CsvSource({"0", "10000"})
    void anotherMachineNeedsALoginAndHasFewAttempts(int othersThatFailed) throws IOException {
        for (int i = 0; i < othersThatFailed; i++) {
            from = InetAddress.getByAddress(new byte[] {10, 0, (byte) (i >> 8), (byte) i});
            send("POST", "session", "{'adminKey':'guess'}");
        }
        from = InetAddress.getByAddress(new byte[] {(byte) 192, 0, 2, 1});
        assertEquals(401, get("rings").status());
        for (int i = 0; i < GuessLimit.PER_CLIENT; i++) {
            assertEquals(401, send("POST", "session", "{'adminKey':'guess'}").status());
        }
        assertEquals(429, send("POST", "session", "{'adminKey':'" + KEY + "'}").status());
        uptimeMs.addAndGet(60_000);
        loginWithKey();
        assertEquals(200, get("rings").status());
    }

    @ParameterizedTest
    @CsvSource({
        "origin,http://localhost:8080,cross-origin",
        "origin,null,cross-origin",
        "sec-fetch-site,same-site,cross-origin",
        "content-type,text/plain,not-json",
        "origin,http://localhost:5557,bad-parameter"
    })
    void crossOriginPagesCannotUseASession(String header, String value, String code) {
        loginWithKey();
        headers.put(header, value);
        assertEquals(
                code,
                json(send("POST", "actions/maintenance", "{}"))
                        .at("/error/code")
                        .asText());
    }

    @Test
    void sessionsEndWhenIdleOldOrTooMany() {
        headers.put("host", STRANGE_HOST);
        loginWithKey();
        uptimeMs.addAndGet(SessionStore.IDLE_MS);
        assertEquals(401, get("rings").status());
        loginWithKey();
        for (long ageMs = 0; ageMs < SessionStore.LIFETIME_MS; ageMs += SessionStore.IDLE_MS / 2) {
            assertEquals(200, get("rings").status());
            uptimeMs.addAndGet(SessionStore.IDLE_MS / 2);
        }
        assertEquals(401, get("rings").status());
        String first = loginWithKey();
        for (int i = 0; i < SessionStore.MAX_SESSIONS_PER_USER; i++) {
            headers.remove("cookie");
            loginWithKey();
        }
        headers.put("cookie", first);
        assertEquals(401, get("rings").status());
    }

    @Test
    void failedLoginsBehindAProxyDoNotLockOutOtherClients() {
        users.enforced = true;
        IntStream.range(0, 100).forEach(i -> send("POST", "session", "{'user':'bob','secret':'wrong'}"));
        login("{'user':'ada','secret':'right'}");

        int guesses = 0;
        for (int client = 0; client < 10; client++) {
            for (int i = 0; i < 20; i++) {
                headers.put("x-forwarded-for", "10.0.0." + i + ", 192.0.2." + client);
                guesses += send("POST", "session", "{'user':'ada','secret':'wrong'}")
                                        .status()
                                == 401
                        ? 1
                        : 0;
            }
            if (client == 0) {
                headers.put("x-forwarded-for", "192.0.2.200");
                login("{'user':'ada','secret':'right'}");
            }
        }
        assertEquals(GuessLimit.PER_USER_AND_ADDRESS, guesses);
        headers.put("x-forwarded-for", "192.0.2.200");
        login("{'user':'ada','secret':'right'}");
    }

    @Test
    void withAccessControlOnlyAValidUserIsAdmitted() {
        loginWithKey();
        users.enforced = true;
        assertEquals(401, get("rings").status());
        assertEquals(
                401, send("POST", "session", "{'user':'ada','secret':'wrong'}").status());
        login("{'user':'ada','secret':'right'}");
        assertEquals("ada", json(get("session")).at("/data/user").asText());
        assertEquals(403, send("POST", "actions/maintenance", "{'node':'n0'}").status());
        assertTrue(
                users.audited.get(1).startsWith("POST /api/v1/actions/maintenance {\"node\":\"n0\"} failed"),
                users.audited.toString());
        users.valid = false;
        assertEquals(401, get("rings").status());
    }

    @Test
    void everyWordThatTheDescriptionAllowsIsAccepted() {
        users.enforced = true;
        basic("ada:right");
        int tried = 0;
        for (Map.Entry<String, JsonNode> path :
                json(get("openapi.json")).path("paths").properties()) {
            for (JsonNode parameter : path.getValue().at("/get/parameters")) {
                String name = parameter.path("name").asText();
                String required = path.getValue()
                        .at("/get/parameters")
                        .valueStream()
                        .filter(other -> other.path("required").asBoolean() && !other.equals(parameter))
                        .map(other -> "&" + other.path("name").asText() + "=1")
                        .collect(Collectors.joining());
                for (JsonNode word : parameter.at("/schema/enum")) {
                    String target = path.getKey().substring(1) + "?" + name + "=" + word.asText() + required
                            + (word.asText().equals("time") ? "&time=1" : "");
                    assertNotEquals(400, get(target).status(), target);
                    tried++;
                }
            }
        }
        assertTrue(tried > 10);
    }

    private void basic(String credentials) {
        headers.put(
                "authorization",
                "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
    }

    private String code(String target) {
        return json(get(target)).at("/error/code").asText();
    }

    private String user() {
        return json(get("session")).at("/data/user").asText();
    }

    @Test
    void basicWithTheAdminKeyMayChangeAndOpensNoSession() {
        basic("anyone:" + KEY + "\n");
        HttpResponse cancelled = send("DELETE", "actions/rolling-restart", "");
        assertEquals(200, cancelled.status());
        assertNull(cancelled.headers().get("Set-Cookie"));
        basic("anyone:wrong");
        assertEquals("login-failed", code("rings"));
        users.enforced = true;
        basic("anyone:" + KEY);
        assertEquals("login-failed", code("rings"));
    }

    @Test
    void basicAndLoginsShareTheLimitOnWrongGuesses() {
        users.enforced = true;
        basic("ada:wrong");
        assertEquals(
                GuessLimit.PER_CLIENT,
                IntStream.range(0, 40)
                        .parallel()
                        .filter(i -> get("rings").status() == 401)
                        .count());
        assertEquals(
                429, send("POST", "session", "{'user':'ada','secret':'right'}").status());
        basic("ada:right");
        assertEquals("too-many-logins", code("rings"));
        basic("bob:right");
        assertEquals("bob", user());
        uptimeMs.addAndGet(60_000);
        basic("ada:right");
        assertEquals("ada", user());
    }

    @Test
    void basicNeedsTlsFromAnotherMachine() throws IOException {
        users.enforced = true;
        tls = false;
        assertEquals(BasicCredentials.CHALLENGE, get("rings").headers().get("WWW-Authenticate"));
        from = InetAddress.getByName("192.0.2.1");
        assertNull(get("rings").headers().get("WWW-Authenticate"));
        basic("ada:right");
        assertEquals("tls-required", code("rings"));
        headers.put("x-forwarded-proto", "https");
        assertEquals(200, get("rings").status());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void basicNeedsTlsToALocalProxy(boolean tlsFromProxy) {
        users.enforced = true;
        tls = tlsFromProxy;
        headers.put("x-forwarded-proto", "http");
        assertNull(get("rings").headers().get("WWW-Authenticate"));
        basic("ada:right");
        assertEquals("tls-required", code("rings"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Basic", "Basic ada:right", "basic YWRh"})
    void malformedCredentialsAreNamed(String header) {
        headers.put("authorization", header);
        assertEquals("Authorization", json(get("rings")).at("/error/args/name").asText());
    }

    @Test
    void theBasicCredentialsOfAProxyInFrontDisturbNeitherPagesNorSessions() {
        users.enforced = true;
        basic("ada:the password of the proxy");
        headers.put("x-requested-with", "RingMQ");
        assertEquals("login-required", code("rings"));
        assertNull(get("rings").headers().get("WWW-Authenticate"));
        headers.remove("x-requested-with");
        login("{'user':'ada','secret':'right'}");
        assertEquals(200, get("rings").status());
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

    @ParameterizedTest
    @CsvSource({
        "topics?limit=0,limit",
        "topics?offset=9999999999999999999,offset",
        "topics?sort=deadLetters,sort",
        "groups?serach=x,serach",
        "topic,name",
        "messages/tail?topic=t&cursor=nonsense,cursor",
        "messages/by-time?topic=t&from=2&to=1,to",
        "message?topic=t&position=x,position"
    })
    void aBadParameterIsNamed(String target, String name) {
        assertEquals(400, get(target).status());
        assertEquals(name, json(get(target)).at("/error/args/name").asText());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "null",
                "[]",
                "{",
                "{}{}",
                "{'dryrun':true}",
                "{'dryRun':1}",
                "{'nodes':[]}",
                "{'nodes':[null]}",
                "{'dryRun':true,'dryRun':false}"
            })
    void aBadBodyRestartsNothing(String body) {
        loginWithKey();
        assertEquals(400, send("POST", "actions/rolling-restart", body).status());
        assertTrue(json(get("actions/rolling-restart")).path("data").isNull());
    }

    @Test
    void aRestartOfAllNodesDoesNotLeaveOutThoseThatAreSilent() {
        loginWithKey();
        assertEquals(409, send("POST", "actions/rolling-restart", "{}").status());
        assertTrue(json(get("actions/rolling-restart")).path("data").isNull());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"nothing", "/api/v2/rings", "/nothing.js", "/../api/Page.class", "/../web/index.html", "/<b>"})
    void unknownPagesAreNotFound(String target) {
        assertEquals(404, get(target).status());
        assertTrue(String.valueOf(get(target).headers().get("Content-Security-Policy"))
                .startsWith("default-src 'self'"));
    }

    @Test
    @Timeout(30)
    void valuesFromAHangingRingAreUnknownRatherThanZeroOrAbsent() {
        response = new CompletableFuture<>();
        JsonNode overview = json(get("overview"));
        assertEquals(
                List.of("nameserver-silent", "node-silent", "ring-silent"),
                overview.path("missing").findValuesAsText("code"));
        for (String figure : List.of(
                "topics",
                "groups",
                "inPerSecond",
                "outPerSecond",
                "lag",
                "deadLetters",
                "timers",
                "transactions",
                "nodes")) {
            assertTrue(overview.path("data").path(figure).isNull(), figure);
        }
        assertTrue(json(get("topics")).at("/data/total").isNull());
        assertTrue(json(get("timers")).at("/data/total").isNull());
        assertEquals(503, get("topic?name=t").status());
        assertEquals(503, get("topics?format=csv").status());
    }

    @Test
    void everyRouteRefusesAUserWithoutRightsUnlessItShowsOnlyWhatIsTheirs() {
        users.enforced = true;
        users.hasRights = false;
        basic("ada:right");
        Set<String> routes = new HashSet<>();
        Set<String> served = new HashSet<>();
        for (Map.Entry<String, JsonNode> path :
                json(get("openapi.json")).path("paths").properties()) {
            for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
                String method = operation.getKey().toUpperCase(Locale.ROOT);
                String target = path.getKey().substring(1);
                String name = method + " " + target.replaceFirst("^actions/", "");
                if (!target.startsWith("session")
                        && routes.add(name)
                        && send(method, target, "{}").status() != 403) {
                    served.add(name);
                }
            }
        }
        assertEquals(RouteRights.routes(), routes);
        assertEquals(
                Set.of("GET overview", "GET ring/names", "GET topics", "GET groups", "GET tables", "GET losses"),
                served);
        assertEquals(
                served,
                json(get("session/routes"))
                        .at("/data/routes")
                        .valueStream()
                        .map(JsonNode::asText)
                        .collect(Collectors.toSet()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{}",
                "null",
                "{'path':null,'query':null,'digest':null}",
                "{'path':'user','query':null,'digest':''}",
                "{'path':'doctor','query':{},'digest':''}"
            })
    void aVersionThatNoResponseHadIsABadParameter(String content) {
        loginWithKey();
        String version =
                Base64.getUrlEncoder().encodeToString(content.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        assertEquals(
                "bad-parameter",
                json(send("POST", "actions/delete-topic", "{'name':'t','ifUnchanged':['" + version + "']}"))
                        .at("/error/code")
                        .asText());
    }
}
