package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.console.cluster.ApiException;
import io.ringmq.server.http.HttpRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ParametersTest {
    private static final long NOW_MS = 1_000_000;

    @Test
    void aTimeIsANumberOrTextThatNeedsNoLocalZone() {
        assertEquals(17, of("17").time("p"));
        assertEquals(NOW_MS - 300_000, of("\"5 minutes ago\"").time("p"));
        assertEquals(60_000, of("\"1970-01-01 00:01 UTC\"").time("p"));
        for (String json : List.of("-1", "\"2026-12-24 18:00\"", "\"1 day ago\"", "\"+999999999-01-01 UTC\"")) {
            assertThrows(ApiException.class, () -> of(json).time("p"), json);
        }
    }

    @Test
    void aDurationIsCheckedInTheUnitOfItsParameter() {
        assertEquals(90, of("90").seconds("p", 120, 0));
        assertEquals(120, of("\"2 min\"").seconds("p", 120, 0));
        assertThrows(ApiException.class, () -> of("\"3 min\"").seconds("p", 120, 0));
    }

    @Test
    void nestedJsonKeepsItsSpelling() {
        assertEquals("{\"价格\": 1.10}", of("{\"价格\": 1.10}").contentOrJson("p"));
        assertEquals("text", of("\"text\"").contentOrJson("p"));
        assertThrows(ApiException.class, () -> of("null").contentOrJson("p"));
    }

    @Test
    void halfASurrogatePairIsRefusedInEveryText() {
        String half = "\"a\\ud800\"";
        assertThrows(ApiException.class, () -> of(half).contentOrJson("p"));
        assertThrows(ApiException.class, () -> of(half).text("p"));
        assertThrows(ApiException.class, () -> of("[" + half + "]").texts("p"));
        assertThrows(ApiException.class, () -> of("{" + half + ":1}").pairs("p"));
        assertEquals("[" + half + "]", of("[" + half + "]").contentOrJson("p"));
    }

    @Test
    void malformedJsonIsNamedWithItsPosition() {
        String error =
                String.valueOf(assertThrows(ApiException.class, () -> of("1,")).getMessage());
        assertTrue(error.contains("the request as a whole") && error.contains("line 1, column 8"), error);
    }

    private static Parameters of(String json) {
        byte[] body = ("{\"p\":" + json + "}").getBytes(StandardCharsets.UTF_8);
        InetSocketAddress client = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return Parameters.of(
                new HttpRequest("POST", "/", Map.of(), Map.of("content-type", "application/json"), body, client, false),
                List.of("p"),
                NOW_MS);
    }
}
