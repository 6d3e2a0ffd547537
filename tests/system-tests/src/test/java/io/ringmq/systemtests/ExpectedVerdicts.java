package io.ringmq.systemtests;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;

/** The first finding that each troubled group must get. Not thread-safe. */
final class ExpectedVerdicts {
    private static final int CONCURRENT_QUERIES = 3;
    private static final Duration BETWEEN_ROUNDS = Duration.ofSeconds(3);

    private final ExplainStage stage;
    private final Map<String, Expectation> byGroup = new LinkedHashMap<>();

    /** The cause of a group's trouble, and the verdicts that it has had so far. */
    private static final class Expectation {
        final String cause;
        final Predicate<JsonNode> details;
        final List<String> verdicts = new ArrayList<>();
        final Set<String> forbidden = new HashSet<>();
        String lastExplanation = "";
        String command = "";
        boolean isMet;

        Expectation(String cause, Predicate<JsonNode> details) {
            this.cause = cause;
            this.details = details;
        }

        void check(JsonNode explanation) {
            String verdict = ExplainStage.verdict(explanation);
            if (verdicts.isEmpty() || !verdicts.getLast().equals(verdict)) {
                verdicts.add(verdict);
            }
            isMet = verdict.equals(cause) && details.test(explanation);
            command = explanation.at("/findings/0/command").asText();
            lastExplanation = ExplainStage.describe(explanation);
        }
    }

    ExpectedVerdicts(ExplainStage stage) {
        this.stage = stage;
    }

    /** @param parts texts that the first finding must contain */
    void expect(String group, String cause, String... parts) {
        expect(
                group,
                cause,
                explanation -> List.of(parts).stream()
                        .allMatch(explanation.at("/findings/0").toString()::contains));
    }

    /** @param details a further condition on the explanation */
    void expect(String group, String cause, Predicate<JsonNode> details) {
        byGroup.put(group, new Expectation(cause, details));
    }

    /** Names a verdict that a group must not get on the way to the expected one. */
    void forbid(String group, String cause) {
        Objects.requireNonNull(byGroup.get(group)).forbidden.add(cause);
    }

    /** Returns the command of a group's last verdict, without the name of the program. */
    String commandOf(String group) {
        return Objects.requireNonNull(byGroup.get(group)).command.replaceFirst("^ringmq ", "");
    }

    /** Polls until each group has had its verdict, and returns the descriptions of those that have not. */
    List<String> await(Duration within) {
        ExecutorService queries = Executors.newFixedThreadPool(CONCURRENT_QUERIES);
        try {
            stage.cluster().await().holds(within, BETWEEN_ROUNDS, () -> poll(queries));
        } finally {
            queries.shutdownNow();
        }
        List<String> mismatches = new ArrayList<>();
        byGroup.forEach((group, expected) -> {
            System.out.println(group + ": " + String.join(" > ", expected.verdicts));
            if (expected.verdicts.stream().anyMatch(expected.forbidden::contains)) {
                mismatches.add(group + " should never be " + expected.forbidden + ", but was " + expected.verdicts);
            }
            if (!expected.isMet) {
                mismatches.add(group + " should be " + expected.cause + ", but is " + expected.lastExplanation);
            }
        });
        return mismatches;
    }

    private boolean poll(ExecutorService queries) {
        byGroup.entrySet().stream()
                .filter(entry -> !entry.getValue().isMet)
                .map(entry -> CompletableFuture.runAsync(() -> check(entry.getKey(), entry.getValue()), queries))
                .toList()
                .forEach(CompletableFuture::join);
        return byGroup.values().stream().allMatch(expected -> expected.isMet);
    }

    /** Only the command's output counts. */
    private void check(String group, Expectation expected) {
        expected.check(stage.explain(group));
        if (expected.isMet) {
            expected.check(stage.explainByCommand(group));
        }
    }
}
