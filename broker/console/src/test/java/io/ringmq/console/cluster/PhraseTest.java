package io.ringmq.console.cluster;

import static io.ringmq.console.cluster.Phrase.arg;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ringmq.server.explain.Cause;
import io.ringmq.server.explain.Milestone;
import io.ringmq.server.text.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PhraseTest {
    private static final Pattern CALL = Pattern.compile("Phrase\\.([A-Z_]+)\\)?\\.with\\((.*?)(?=;|Phrase\\.[A-Z])");
    private static final Pattern NAME = Pattern.compile("\\barg\\(\"(\\w+)\"");
    private static final Pattern TRANSLATION = Pattern.compile("(?m)^  \"?([a-z-]+)\"?:\\s+\"(.*)\",$");

    @Test
    void everyFindingAndEventIsTranslatedWithItsArguments() throws IOException {
        String chinese = Files.readString(Path.of("web/src/i18n/zh-api.ts"))
                .split("export const zhExplanations", -1)[1]
                .split("\n};", -1)[0];
        Map<String, Set<String>> translated = TRANSLATION
                .matcher(chinese)
                .results()
                .collect(Collectors.toMap(entry -> entry.group(1), entry -> argumentsOf(entry.group(2))));
        Map<String, String> english = explanations();
        english.forEach((code, template) -> assertEquals(argumentsOf(template), translated.get(code), code));
        assertEquals(english.keySet(), translated.keySet());
    }

    /** The console translates all texts by their code alone. */
    @Test
    void noPhraseHasTheCodeOfAFindingOrEvent() {
        Set<String> codes = explanations().keySet();
        assertEquals(
                List.of(),
                Stream.of(Phrase.values())
                        .map(Phrase::code)
                        .filter(codes::contains)
                        .toList());
    }

    /** Returns the English templates by their codes, and throws if two have the same code. */
    private static Map<String, String> explanations() {
        return Stream.concat(
                        Stream.of(Cause.values()).flatMap(cause -> cause.templates().entrySet().stream()),
                        Stream.of(Milestone.values()).map(event -> Map.entry(Text.codeOf(event), event.template())))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static Set<String> argumentsOf(String template) {
        return Set.copyOf(Text.argumentNames(template));
    }

    @Test
    void theManualHasEveryPhraseAndNoOther() throws IOException {
        String texts =
                Files.readString(Path.of("../../docs/reference/http-api.md")).split("## Texts")[1];
        assertEquals(
                Stream.of(Phrase.values())
                        .map(phrase -> phrase.argumentNames().stream()
                                .map(name -> " {" + name + "}")
                                .collect(Collectors.joining("", "- `" + phrase.code() + "`", "")))
                        .toList(),
                texts.lines().filter(line -> line.startsWith("- `")).toList());
    }

    @Test
    void argumentsStayText() {
        assertEquals(
                new Text("not-found", Map.of("kind", "{name}", "name", "$1\\"), "There is no {name} $1\\."),
                Phrase.NOT_FOUND.with(arg("kind", "{name}"), arg("name", "$1\\")));
    }

    @Test
    void argumentsAreMatchedByName() {
        assertEquals(
                "Group payer is 251 seconds behind, with a lag of 92.",
                Phrase.GROUP_BEHIND
                        .with(arg("messages", 92), arg("group", "payer"), arg("seconds", 251))
                        .text());
        assertThrows(IllegalArgumentException.class, Phrase.NODE_DOWN::with);
        assertThrows(IllegalArgumentException.class, () -> Phrase.NODE_DOWN.with(arg("ring", "r")));
        assertThrows(IllegalArgumentException.class, () -> Phrase.NODE_DOWN.with(arg("node", "a"), arg("node", "b")));
    }

    /** Many phrases appear only during an outage, which is too late to find a wrong name. */
    @Test
    void everyCallNamesTheArgumentsOfItsPhrase() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.append(Files.readString(file).replaceAll("\\s", ""));
            }
        }
        List<MatchResult> calls = CALL.matcher(sources).results().toList();
        assertFalse(calls.isEmpty());
        for (MatchResult call : calls) {
            assertEquals(
                    Phrase.valueOf(call.group(1)).argumentNames(),
                    NAME.matcher(call.group(2))
                            .results()
                            .map(name -> name.group(1))
                            .sorted()
                            .toList(),
                    call.group());
        }
    }
}
