package io.ringmq.console.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.server.http.HttpResponse;
import io.ringmq.server.inspect.ListRow.TopicRow;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DownloadsTest {
    @ParameterizedTest
    @ValueSource(strings = {"=1+1", "+1", "-1", "@SUM(A1)", "\tx", "\rx", "  =1", "＝1"})
    void csvFormulasAreEscaped(String value) {
        assertEquals("\"'" + value + "\"", Downloads.cell(value));
    }

    @Test
    void cellsAreQuotedAndUnknownIsEmpty() {
        HttpResponse file = Downloads.csv(
                "topics",
                true,
                TopicRow.class,
                Stream.of(new TopicRow("a\",\n=b", 0L, null, 0.5, 1L, null, 7L, 0L, "1d", "1d", false, null)),
                "bytes",
                "archivedBytes",
                "retention",
                "effectiveRetention",
                "longerIfNeeded",
                "holder");
        assertEquals(
                "\uFEFFname,queues,messages,inPerSecond,groups,lag\r\n\"a\"\",\n=b\",\"0\",,\"0.5\",\"1\",\r\n",
                new String(file.body(), StandardCharsets.UTF_8));
        assertEquals(
                "attachment; filename=\"topics-partial.csv\"", file.headers().get("Content-Disposition"));
    }
}
