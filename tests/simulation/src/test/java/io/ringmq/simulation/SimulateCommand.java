package io.ringmq.simulation;

import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/** The program behind {@code scripts/simulate}. */
public final class SimulateCommand {
    private SimulateCommand() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        if (!DeterministicJvm.hasFlags()) {
            Process again = DeterministicJvm.builder(SimulateCommand.class, List.of(args))
                    .inheritIO()
                    .start();
            Runtime.getRuntime().addShutdownHook(new Thread(again::destroy));
            System.exit(again.waitFor());
        }
        DeterministicJvm.fixSalt();
        System.exit(run(List.of(args), Catalog.all(), System.out));
    }

    /** Returns 0 if every run passed, 1 if one failed, and 2 for wrong arguments. */
    static int run(List<String> args, Catalog catalog, PrintStream out) {
        if (args.contains("--help")) {
            out.println(Options.USAGE);
            return 0;
        }
        try {
            Options options = new Options(args, catalog);
            boolean passed =
                    options.has("seed") ? runOne(options, catalog, out) : new Search(options, catalog, out).run();
            return passed ? 0 : 1;
        } catch (IllegalArgumentException e) {
            out.println("error: " + e.getMessage() + "\n" + Options.USAGE);
            return 2;
        }
    }

    private static boolean runOne(Options options, Catalog catalog, PrintStream out) {
        Result result = Simulation.run(options.plan(options.number("seed", 0)), catalog);
        if (options.has("twice")) {
            result = result.comparedWith(Simulation.run(result.plan(), catalog));
        }
        if (result.failure() != null && (options.has("shrink") || options.hasOnly("seed"))) {
            out.println(result.summary());
            result = Shrinker.shrink(result, catalog, out::println);
        }
        if (options.has("frames")) {
            result.trace().all().forEach(out::println);
        }
        out.println(result.report());
        return result.failure() == null;
    }
}
