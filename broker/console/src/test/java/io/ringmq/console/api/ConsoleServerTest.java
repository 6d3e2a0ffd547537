package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.http.HttpResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the console's authentication and request checks, with a cluster that never responds. */
class ConsoleServerTest extends ConsoleServerFixture {
    ConsoleServerTest(@TempDir Path directory) {
        super(directory);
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
