package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringmq.cluster.process.JavaCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** {@code ringmq group explain} with real clients. Most causes take half a minute to show, so all are staged at once. */
@LongRun
@Isolated
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ExplainIT {
    private static final Duration VERDICT_TIMEOUT = Duration.ofSeconds(100);
    private static final Duration AFTER_FAILOVER = Duration.ofMinutes(1);

    /** Longer than a stock consumer's interval of rebalancing, and than a queue may stand still. */
    private static final Duration AFTER_LEAVING = Duration.ofSeconds(25);

    private static final String WIDE = "wide";
    private static final int WIDE_QUEUES = 1_000;

    /** Generous, for a busy machine. */
    private static final Duration WIDE_BOUND = Duration.ofSeconds(30);

    private final List<String> mismatches = new ArrayList<>();

    @Test
    void eachCauseIsNamedFirstAndHealthyGroupsRaiseNoAlarm() throws Exception {
        try (ExplainStage stage = new ExplainStage();
                HealthyGroups healthy = new HealthyGroups(stage)) {
            try (TroubledGroups troubled = new TroubledGroups(stage)) {
                troubled.loseArchive();
                healthy.start();
                troubled.start(healthy.stockProgram());
                healthy.join("second");
                report(troubled.awaitVerdicts(VERDICT_TIMEOUT));
                report(troubled.applyCures(VERDICT_TIMEOUT));
            }
            healthy.leave("first");
            startWideGroup(stage, healthy.stockProgram());
            stage.cluster().await().pause(AFTER_LEAVING);
            awaitWideGroup(stage);
            explainWideGroup(stage);
            healthy.stockProgram().stop(WIDE, WIDE);
            healthy.killLeader(AFTER_FAILOVER);
            report(healthy.falseAlarms());
        }
        assertTrue(mismatches.isEmpty(), () -> String.join("\n", mismatches));
    }

    /** Prints mismatches at once, because a later step may throw. */
    private void report(List<String> found) {
        found.forEach(System.out::println);
        mismatches.addAll(found);
    }

    private static void startWideGroup(ExplainStage stage, GroupsProgram stock) {
        stage.topic(WIDE, WIDE_QUEUES);
        stage.fill(WIDE, 3 * WIDE_QUEUES);
        stock.start(WIDE, WIDE, "concurrent", "threads", 1, "work-ms", 100);
        stock.awaitCommands();
    }

    private void awaitWideGroup(ExplainStage stage) {
        ExpectedVerdicts verdicts = new ExpectedVerdicts(stage);
        verdicts.expect(WIDE, "catches-up", explanation -> queuesWithClient(explanation) == WIDE_QUEUES);
        verdicts.forbid(WIDE, "listener-hangs");
        report(verdicts.await(VERDICT_TIMEOUT));
    }

    private static long queuesWithClient(JsonNode explanation) {
        String member = explanation.at("/consumers/0/id").asText("none");
        return explanation.path("queues").findValuesAsText("client").stream()
                .filter(member::equals)
                .count();
    }

    /** Runs the command in a JVM of its own, with the options of its launcher. */
    private void explainWideGroup(ExplainStage stage) throws IOException, InterruptedException {
        Path classes = stage.cluster().distribution().home().resolve("tools/cli/target/classes.jsa");
        List<String> options = List.of(
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xlog:disable", "-XX:SharedArchiveFile=" + classes);
        ProcessBuilder command = new ProcessBuilder(JavaCommand.of(
                        options,
                        stage.cluster().distribution().commandLine(),
                        "io.ringmq.cli.main.RingmqMain",
                        List.of("group", "explain", WIDE, "--json")))
                .redirectError(
                        stage.cluster().spec().dir().resolve("explain.log").toFile());
        command.environment().keySet().removeIf(name -> name.startsWith("RINGMQ_"));
        command.environment().putAll(stage.shell().variables());
        command.environment()
                .put(
                        "RINGMQ_CONFIG_DIR",
                        stage.cluster().spec().dir().resolve("profiles").toString());
        Clock clock = stage.cluster().await().clock();
        long startMs = clock.millis();
        Process process = command.start();
        byte[] printed = process.getInputStream().readAllBytes();
        process.waitFor();
        long tookMs = clock.millis() - startMs;
        JsonNode explanation = new ObjectMapper().readTree(printed);
        long withClient = queuesWithClient(explanation);
        String summary = "%s: %s after %d ms, and %d queues show their client"
                .formatted(WIDE, ExplainStage.verdict(explanation), tookMs, withClient);
        System.out.println(summary);
        if (tookMs > WIDE_BOUND.toMillis()
                || withClient != WIDE_QUEUES
                || !ExplainStage.verdict(explanation).equals("catches-up")) {
            report(List.of(summary + ": " + explanation.path("findings")));
        }
    }
}
