package io.ringmq.console.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.server.access.ResourcePattern;
import io.ringmq.server.text.Text;
import io.ringmq.server.value.Counts;
import io.ringmq.server.value.Durations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ReasonTest {
    private static final Pattern ENTRY = Pattern.compile("(?m)^  \"?([a-z0-9-]+)\"?:\\s+\"(.*)\",$");

    /** Provokes the reasons whose sentences are put together from parts. */
    private static final Map<Reason, Executable> COMPOSED = Map.of(
            Reason.NOT_A_COUNT, () -> Counts.parse("many"),
            Reason.NOT_WHOLE, () -> Durations.parse("1500ms", TimeUnit.SECONDS),
            Reason.RESOURCE_TYPE, () -> ResourcePattern.parse("Queue:a"));

    private static Map<String, List<String>> valuesByCode(String table) throws IOException {
        String entries = Files.readString(Path.of("web/src/i18n/reasons.ts"))
                .split("export const " + table, -1)[1]
                .split("\n};", -1)[0];
        Map<String, List<String>> values = new TreeMap<>();
        ENTRY.matcher(entries)
                .results()
                .forEach(entry -> values.put(entry.group(1), Text.argumentNames(entry.group(2))));
        return values;
    }

    @Test
    void everyReasonIsWordedInChineseWithItsOwnValues() throws IOException {
        Map<String, List<String>> given = new TreeMap<>();
        Stream.of(Reason.values()).forEach(reason -> given.put(Text.codeOf(reason), reason.valueNames()));
        assertEquals(given.keySet(), valuesByCode("zhReasons").keySet());
        for (String table : List.of("zhReasons", "enReasons")) {
            valuesByCode(table)
                    .forEach((code, used) -> assertTrue(
                            given.containsKey(code) && given.get(code).containsAll(used), table + " " + code));
        }
    }

    @Test
    void everyTemplateIsASentenceOfTheProduct() throws IOException {
        StringBuilder sources = new StringBuilder();
        for (String module : List.of(".", "../ring", "../../management", "../../remoting")) {
            try (Stream<Path> files = Files.walk(Path.of(module, "src/main/java"))) {
                for (Path file : files.filter(each -> Files.isRegularFile(each) && !each.endsWith("Reason.java"))
                        .toList()) {
                    sources.append(Files.readString(file).replaceAll("\"\\s+\\+ \"", ""));
                }
            }
        }
        assertEquals(
                List.of(),
                Stream.of(Reason.values())
                        .filter(reason -> !COMPOSED.containsKey(reason))
                        .flatMap(reason -> reason.fragments().stream())
                        .filter(fragment -> sources.indexOf(fragment.replaceFirst("^' ", "")) < 0)
                        .toList());
        COMPOSED.forEach((reason, refused) -> assertEquals(
                Text.codeOf(reason),
                Reason.argumentsOf(String.valueOf(assertThrows(IllegalArgumentException.class, refused)
                                .getMessage()))
                        .get("reason")));
    }

    @Test
    void aRefusalHasItsReasonItsFieldAndItsValues() {
        String detail = "'3 is missing' is not a duration; write numbers";
        assertEquals(
                Map.of(
                        "name",
                        "ttlMs",
                        "detail",
                        detail,
                        "field",
                        "ttlMs",
                        "reason",
                        "not-a-duration",
                        "value",
                        "3 is missing"),
                ApiException.badParameter("ttlMs", detail).text().args());
        assertEquals(
                Map.of("reason", "lacks-right", "actions", "Sub or Get", "resource", "Topic:t"),
                Reason.argumentsOf(
                        "user ada at ::1 lacks the right Sub or Get on Topic:t; an administrator can check"));
        assertEquals(Map.of(), Reason.argumentsOf("something new"));
    }
}
