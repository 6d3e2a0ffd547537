package io.ringmq.chaos.greedy;

import com.google.protobuf.Message;
import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.AwaitException;
import io.ringmq.cluster.process.Daemon;
import io.ringmq.server.access.Rights;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Goes through all generators, in an order and in manners that follow from a seed, against one ring of a local cluster and
 * its nameserver. Between reading the tables that it has filled and emptying them, it kills all nodes and starts them again.
 * For one thread.
 */
public final class GreedyClient {
    private static final int LOG_LINES = 400;
    private static final int LINE_CHARS = 200;
    private static final Pattern LAST_WORDS = Pattern.compile("OutOfMemory|ERROR|Terminating|Cannot reserve");

    private final LocalCluster cluster;
    private final Appetite appetite;
    private final Consumer<String> notes;
    private final Random random;
    private final int ring;
    private final Callers callers;
    private final List<String> findings = new ArrayList<>();
    private String leader = "";

    /** What lasts as long as {@link #run}. */
    private record Tools(Lines lines, Asker asker, Bystander bystander, Stock stock) {}

    /**
     * A generator that has what its requests need.
     *
     * @param bouts is given the nodes in the order in which it is to use them
     */
    private record Prepared(Runnable askOnce, BiFunction<Appetite.Course, List<String>, Pressure> bouts) {}

    /** @param notes hears a line for each generator */
    public GreedyClient(LocalCluster cluster, Appetite appetite, Random random, Consumer<String> notes) {
        this.cluster = cluster;
        this.appetite = appetite;
        this.notes = notes;
        this.random = random;
        this.ring = random.nextInt(cluster.spec().rings());
        this.callers = new Callers(cluster, cluster.spec().ringName(ring));
    }

    /**
     * Refuses a selection that has no generator.
     *
     * @throws IllegalArgumentException naming those there are
     */
    public static void requireAny(Pattern only) {
        if (Greed.all().stream().map(Greed::name).noneMatch(only.asPredicate()) && !needsGrpc(only)) {
            List<String> names = Generator.all().stream().map(Generator::name).toList();
            throw new IllegalArgumentException(
                    "no generator has '" + only + "' in its name; there are " + String.join(",", names));
        }
    }

    /** Whether the nodes need their gRPC ports for a selection of generators. */
    public static boolean needsGrpc(Pattern only) {
        return GrpcGreed.all().stream().map(GrpcGreed::name).anyMatch(only.asPredicate());
    }

    /**
     * Does it all. A process that has ended is started again, so that one run finds as much as it can.
     *
     * @param only is found in the names of the generators that are to run
     * @param acknowledged tells how many sends of others have been acknowledged so far
     * @throws IllegalStateException with the findings, if a process ended or does not start again, a bystander was kept
     *     waiting, a handler failed, or the requests of a generator were not taken for legal
     */
    public void run(Pattern only, LongSupplier acknowledged) {
        try (Lines lines = new Lines(cluster.await().clock());
                Bystander bystander = new Bystander(cluster, cluster.spec().ringName(ring), acknowledged);
                ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Asker asker = new Asker(
                    lines, this::address, (port, request) -> callers.sign(Callers.Standing.MIGHTY, 0, port, request));
            bystander.look(nodes()).join().ifPresent(complaint -> found("before any greed", complaint));
            Tools tools = new Tools(lines, asker, bystander, stock(own).madeBy(asker, random));
            for (Greed.Stage stage : Greed.Stage.values()) {
                if (stage == Greed.Stage.REMOVE) {
                    restartAll(bystander);
                }
                turns(stage).forEach((greed, seed) -> {
                    if (only.matcher(greed.name()).find()) {
                        take(greed, new Random(seed), tools);
                    }
                });
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot listen on loopback", e);
        } catch (AwaitException | Unserved e) {
            found("it cannot go on", String.valueOf(e.getMessage()));
        }
        if (!findings.isEmpty()) {
            throw new IllegalStateException("the greedy client found:\n  " + String.join("\n  ", findings) + "\nlogs: "
                    + cluster.spec().dir());
        }
    }

    private Stock stock(ServerSocket own) {
        ClusterSpec spec = cluster.spec();
        Map<String, String> members = new TreeMap<>();
        for (int node = 0; node < ClusterSpec.NODES; node++) {
            members.put(spec.clientAddress(node, ring), spec.raftAddress(node));
        }
        String address = own.getInetAddress().getHostAddress() + ":" + own.getLocalPort();
        return new Stock(spec.ringName(ring), address, 0, 0, members);
    }

    /** Each has a seed of its own, so that it does the same when it is selected alone. */
    private Map<Generator, Long> turns(Greed.Stage stage) {
        List<Generator> greeds = new ArrayList<>(
                Generator.all().stream().filter(greed -> greed.stage() == stage).toList());
        Collections.shuffle(greeds, random);
        if (stage == Greed.Stage.FILL) {
            // A preparation needs room, and the generators of remoting leave none.
            greeds.sort(Comparator.comparing(any -> any instanceof Greed greed && greed.preparation() == null));
        }
        Map<Generator, Long> turns = new LinkedHashMap<>();
        greeds.forEach(greed -> turns.put(greed, random.nextLong()));
        return turns;
    }

    private void take(Generator generator, Random own, Tools tools) {
        if (generator instanceof GrpcGreed greed) {
            Draw draw = new Draw(0, own, tools.stock, tools.asker);
            String port = cluster.spec().grpcAddress(Math.max(0, nodes().indexOf(address(Greed.Port.BROKER))));
            try (GrpcAsker asker =
                    new GrpcAsker(tools.lines, new GrpcLine(port, callers.user(Callers.Standing.MIGHTY, 0)), draw)) {
                indulge(greed, draw, tools, () -> prepare(greed, draw, asker, tools));
            }
        } else if (generator instanceof Greed greed
                && (callers.areChecked() || Callers.level(greed.port(), greed.code()) != Rights.Level.SUPER_USER)) {
            Draw draw = new Draw(greed.code(), own, tools.stock, tools.asker);
            indulge(greed, draw, tools, () -> prepare(greed, draw, tools));
        }
    }

    private Prepared prepare(Greed greed, Draw draw, Tools tools) {
        if (greed.preparation() != null) {
            draw.prepare(greed.preparation());
        }
        return new Prepared(
                () -> tools.asker.served(greed, draw),
                (course, nodes) -> new Bout(
                        tools.lines,
                        greed,
                        draw,
                        course.manner(),
                        (which, request) -> callers.sign(course.standing(), which, greed.port(), request),
                        greed.port() == Greed.Port.BROKER ? nodes : List.of(address(greed.port()))));
    }

    private Prepared prepare(GrpcGreed greed, Draw draw, GrpcAsker asker, Tools tools) {
        Supplier<? extends Message> requests = greed.requests().apply(draw, asker);
        return new Prepared(
                () -> asker.served(greed.method(), requests, greed.served()),
                (course, nodes) -> new GrpcBout(tools.lines, greed, requests, course.manner(), (which, spread) -> {
                    int node = nodes().indexOf(nodes.get(spread ? which % nodes.size() : 0));
                    return new GrpcLine(
                            cluster.spec().grpcAddress(node), callers.user(course.standing(), spread ? which : 0));
                }));
    }

    private void indulge(Generator greed, Draw draw, Tools tools, Supplier<Prepared> preparation) {
        long beganMs = tools.lines.nowMs();
        List<Appetite.Course> courses = appetite.courses(greed, callers.areChecked(), draw.random());
        draw.startAt(appetite.firstStep(greed));
        List<String> told = new ArrayList<>();
        Prepared prepared = null;
        boolean atBound = false;
        try {
            prepared = preparation.get();
            prepared.askOnce.run();
            told.add(
                    draw.step() == 0 || !draw.isShrinkable()
                            ? "served"
                            : String.format(Locale.ROOT, "served at %.2g", draw.share()));
        } catch (Unserved e) {
            told.add(String.valueOf(e.getMessage()));
            atBound = e.isAtBound();
            if (!atBound) {
                found(greed.name(), String.valueOf(e.getMessage()));
            }
        }
        requireAllRunning(greed.name());
        if (prepared != null) {
            if (atBound && greed.stage() == Greed.Stage.FILL) {
                // Other connections and users have shares of their own.
                draw.startAt(appetite.firstStep(greed));
            }
            draw.beginRepeating();
            for (Appetite.Course course : courses) {
                told.add(repeat(greed, prepared, draw.random(), course, tools));
            }
        }
        tools.asker.tell(null);
        notes.accept(greed.name() + ": " + String.join("; ", told) + "; " + (tools.lines.nowMs() - beganMs) + " ms");
    }

    private String repeat(Generator greed, Prepared prepared, Random own, Appetite.Course course, Tools tools) {
        List<String> nodes = new ArrayList<>(nodes());
        Collections.shuffle(nodes, own);
        String how = (course.manner() + " " + course.standing()).toLowerCase(Locale.ROOT);
        String what = greed.name() + ", " + how;
        try (Pressure bout = prepared.bouts.apply(course, nodes)) {
            bout.begin();
            long endMs = tools.lines.nowMs() + appetite.lastingMs(greed, course);
            while (tools.lines.nowMs() < endMs && !bout.hasFilled()) {
                bout.turn();
            }
            // The pressure stays until the bystander has been served.
            CompletableFuture<Optional<String>> look = tools.bystander.look(nodes);
            while (!look.isDone()) {
                bout.turn();
            }
            look.join().ifPresent(complaint -> found(what, complaint));
            bout.failure().ifPresent(failure -> found(what, failure));
            return how + (bout.answers().isEmpty() ? "" : " " + bout.answers());
        } finally {
            requireAllRunning(what);
        }
    }

    private List<String> nodes() {
        return IntStream.range(0, ClusterSpec.NODES)
                .mapToObj(node -> cluster.spec().clientAddress(node, ring))
                .toList();
    }

    private String address(Greed.Port port) {
        if (port == Greed.Port.NAMESERVER) {
            return cluster.spec().namesrvAddress();
        }
        leader = cluster.view()
                .leader(cluster.spec().ringName(ring))
                .orElseGet(() -> leader.isEmpty() ? nodes().get(0) : leader);
        return leader;
    }

    private void requireAllRunning(String after) {
        List<Integer> dead = cluster.deadNodes();
        boolean nameserverEnded =
                new Daemon(cluster.spec().dir(), "namesrv").process().isEmpty();
        for (int node : dead) {
            String name = cluster.spec().nodeName(node);
            found(after, name + " ended with " + cluster.exitCode(node).orElse(-1) + lastWords(name));
        }
        if (nameserverEnded) {
            found(after, "the nameserver ended" + lastWords("namesrv"));
            cluster.restartNameserver();
        }
        if (nameserverEnded || !dead.isEmpty()) {
            startNodes();
        }
    }

    private String lastWords(String process) {
        Path log = new Daemon(cluster.spec().dir(), process).logFile();
        try {
            List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
            return lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()).stream()
                    .filter(LAST_WORDS.asPredicate())
                    .reduce((earlier, later) -> later)
                    .map(line -> ": " + line.substring(0, Math.min(line.length(), LINE_CHARS)))
                    .orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + log, e);
        }
    }

    private void restartAll(Bystander bystander) {
        requireAllRunning("before the restart");
        notes.accept("kill -9 of all nodes, and a start of them and the nameserver with all that they hold");
        IntStream.range(0, ClusterSpec.NODES).forEach(cluster::kill);
        cluster.restartNameserver();
        startNodes();
        bystander.look(nodes()).join().ifPresent(complaint -> found("after the restart", complaint));
        requireAllRunning("after the restart");
    }

    private void startNodes() {
        cluster.deadNodes().forEach(cluster::launchNode);
        cluster.await().until("all nodes to serve again", Duration.ofMinutes(2), () -> {
            for (int node : cluster.deadNodes()) {
                String name = cluster.spec().nodeName(node);
                throw new AwaitException(name + " does not start again" + lastWords(name));
            }
            return IntStream.range(0, ClusterSpec.NODES).allMatch(cluster::hasGotReady) && cluster.isWhole();
        });
    }

    private void found(String when, String what) {
        findings.add(when + ": " + what);
        notes.accept("FOUND " + when + ": " + what);
    }
}
