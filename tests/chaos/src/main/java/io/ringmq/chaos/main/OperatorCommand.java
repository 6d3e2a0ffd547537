package io.ringmq.chaos.main;

import io.ringmq.chaos.operator.Action;
import io.ringmq.chaos.operator.Checkout;
import io.ringmq.chaos.operator.RandomOperator;
import io.ringmq.chaos.operator.RunResult;
import io.ringmq.chaos.operator.RunResult.Verdict;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Directory;
import io.ringmq.cluster.process.Distribution;
import io.ringmq.cluster.process.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scripts/random-operator}: runs one seed, or searches fresh seeds for some time. */
@Command(
        name = "random-operator",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Runs an operator's commands and slips, drawn from a seed, against local clusters. After each step, every group must"
                    + " be able to get its backlog, unless a command has named the loss.",
            "",
            "Exit code 0 if all seeds pass, 1 if one fails, 2 for wrong usage, and 3 if nothing was lost but a seed could not go on."
        })
public final class OperatorCommand implements Callable<Integer> {
    private static final int EXIT_FAILED = 1;

    private static final int EXIT_STUCK = 3;
    /** A job needs the ports of two clusters. */
    private static final int MAX_JOBS = 6;

    private final Clock clock = Clock.systemUTC();
    private final List<RunResult> results = new ArrayList<>();

    @Option(names = "--seed", description = "the first seed; by default a new one")
    private long seed = clock.millis();

    @Option(names = "--seconds", description = "run further seeds for this long, also after a failure")
    private int seconds;

    @Option(names = "--jobs", defaultValue = "1", description = "seeds that run side by side (${DEFAULT-VALUE})")
    private int jobs;

    @Option(names = "--steps", defaultValue = "20", description = "actions of each seed (${DEFAULT-VALUE})")
    private int steps;

    @Option(
            names = "--actions",
            split = ",",
            paramLabel = "ACTION",
            description = "draw only from these: ${COMPLETION-CANDIDATES}")
    private List<Action> actions = List.of();

    @Option(names = "--nodes", description = "start with this many nodes, 1 to 3; by default with one or three")
    private @Nullable Integer nodes;

    @Option(names = "--home", description = "the built checkout whose servers and commands run; by default this one")
    private @Nullable Path home;

    @Option(names = "--dir", description = "parent of each seed's directory (${DEFAULT-VALUE})")
    private Path dir = Path.of("data", "random-operator");

    @Option(names = "--keep", description = "also keep the directories of seeds that pass")
    private boolean keep;

    private OperatorCommand() {}

    public static void main(String[] args) {
        Locale.setDefault(Locale.ROOT);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        System.exit(new CommandLine(new OperatorCommand())
                .registerConverter(Action.class, Action::of)
                .setExecutionExceptionHandler(UserError.handler("random-operator"))
                .execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        dir = dir.toAbsolutePath().normalize();
        require(jobs >= 1 && jobs <= MAX_JOBS, "--jobs is 1 to " + MAX_JOBS);
        require(nodes == null || (nodes >= 1 && nodes <= ClusterSpec.NODES), "--nodes is 1 to " + ClusterSpec.NODES);
        require(steps >= 0 && seconds >= 0, "--steps and --seconds must not be negative");
        require(!dir.toString().contains(" "), "give a --dir whose path has no spaces");
        Files.createDirectories(dir);
        RandomOperator operator = new RandomOperator(
                new Checkout(
                        home == null ? Distribution.fromSystemProperty() : new Distribution(home.toAbsolutePath()),
                        clock),
                availableActions(),
                nodes == null ? List.of(1, ClusterSpec.NODES) : List.of(nodes),
                steps,
                seconds == 0 ? Instant.MAX : clock.instant().plusSeconds(seconds),
                new Await(clock));
        search(operator);
        return summarize();
    }

    /** Leaves out the actions that this machine cannot take. Asking for one of them is an error. */
    private Set<Action> availableActions() {
        Set<Action> available = EnumSet.noneOf(Action.class);
        for (Action action : actions.isEmpty() ? List.of(Action.values()) : actions) {
            action.reasonUnavailable()
                    .ifPresentOrElse(
                            reason -> {
                                require(actions.isEmpty(), action + " " + reason);
                                System.out.println("skipped: " + action + " " + reason);
                            },
                            () -> available.add(action));
        }
        return available;
    }

    private static void require(boolean isValid, String rule) {
        if (!isValid) {
            throw new CommandLine.ParameterException(new CommandLine(new OperatorCommand()), rule);
        }
    }

    private void search(RandomOperator operator) throws InterruptedException, ExecutionException {
        AtomicLong next = new AtomicLong(seed);
        Callable<@Nullable Void> job = () -> {
            do {
                run(operator, next.getAndIncrement());
            } while (seconds > 0 && clock.instant().isBefore(operator.deadline()));
            return null;
        };
        for (Future<?> ended : Executors.newFixedThreadPool(jobs).invokeAll(Collections.nCopies(jobs, job))) {
            ended.get();
        }
    }

    private void run(RandomOperator operator, long runSeed) throws IOException {
        Path runDir = Files.createDirectory(dir.resolve("seed" + runSeed + "-" + clock.millis()));
        System.out.println("seed " + runSeed + " runs in " + runDir);
        report(operator.run(runSeed, runDir), runDir);
    }

    private synchronized void report(RunResult result, Path runDir) throws IOException {
        results.add(result);
        if (result.verdict() != Verdict.PASSED) {
            System.out.println(Files.readString(runDir.resolve(RandomOperator.TRANSCRIPT)) + result
                    + "\n  logs and data: " + runDir + "\n  repeat with: " + commandFor(result.seed()));
            return;
        }
        System.out.println(result);
        if (!keep) {
            Directory.delete(runDir);
        }
    }

    private String commandFor(long runSeed) {
        return Distribution.fromSystemProperty().launcher("random-operator") + " --seed " + runSeed + " --steps "
                + steps
                + (actions.isEmpty()
                        ? ""
                        : actions.stream().map(Action::toString).collect(Collectors.joining(",", " --actions ", "")))
                + (nodes == null ? "" : " --nodes " + nodes) + (home == null ? "" : " --home " + home);
    }

    private synchronized int summarize() {
        Map<Verdict, Long> verdicts = count(results.stream().map(RunResult::verdict));
        System.out.println("\nactions: " + count(results.stream().flatMap(result -> result.actions().stream())));
        results.stream().filter(result -> result.verdict() != Verdict.PASSED).forEach(System.out::println);
        System.out.println("seeds: " + verdicts + ", commands: "
                + results.stream().mapToInt(RunResult::commands).sum());
        if (verdicts.containsKey(Verdict.LOST) || verdicts.containsKey(Verdict.BROKEN)) {
            return EXIT_FAILED;
        }
        return verdicts.containsKey(Verdict.STUCK) ? EXIT_STUCK : 0;
    }

    private static <T> Map<T, Long> count(Stream<T> values) {
        return values.collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
    }
}
