package io.ringmq.chaos.main;

import io.ringmq.chaos.kubernetes.Scenario;
import io.ringmq.chaos.kubernetes.Trial;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.UserError;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs scenarios on the cluster of {@code scripts/kubernetes-test}, and stops at the first that fails. */
@Command(name = "kubernetes-test")
public final class KubernetesCommand implements Callable<Integer> {
    @Parameters(paramLabel = "SCENARIO")
    private List<String> names = List.of();

    @Option(names = "--list", description = "only list the scenarios")
    private boolean list;

    @Option(names = "--minutes", description = "the length of the scenario small (default: 10)")
    private int minutes = 10;

    public static void main(String[] args) {
        System.exit(new CommandLine(new KubernetesCommand())
                .setExecutionExceptionHandler(UserError.handler("kubernetes-test"))
                .execute(args));
    }

    @Override
    public Integer call() {
        List<Scenario> scenarios = names.isEmpty()
                ? List.of(Scenario.values())
                : names.stream().map(Scenario::named).toList();
        if (list) {
            scenarios.forEach(scenario -> System.out.printf("  %-17s %s%n", scenario, scenario.description()));
            return 0;
        }
        Consumer<String> report = System.out::println;
        try (Trial trial = new Trial(
                Distribution.fromSystemProperty(),
                Path.of(System.getenv("RINGMQ_KUBERNETES")),
                new Await(Clock.systemUTC()),
                Duration.ofMinutes(minutes),
                report)) {
            scenarios.forEach(trial::run);
        }
        return 0;
    }
}
