package io.ringmq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.simulation.cluster.Reach;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs every workload and fault, which together must reach every request code, RPC and record type. No seed is chosen for
 * what it happens to reach. The test goes on until nothing is left, so a change of the product can only change its length.
 */
@Tag("slow")
class ReachTest {
    private static final int RUNS_PER_ROUND = 8;
    private static final int MAX_ROUNDS = 4;
    private static final int SEEDS_PER_ROUND = 8;
    /** Each workload first runs for a shorter time than in a search. */
    private static final int STEPS = 300;

    /** A cheap plan for requests or records that a round reaches only by luck. */
    private record Rare(List<String> workloads, List<String> faults, List<String> names) {
        Rare(List<String> workloads, List<String> faults, String... names) {
            this(workloads, faults, List.of(names));
        }
    }

    private static final List<Rare> RARE = List.of(
            new Rare(List.of(), List.of("operator-requests"), "request RESTART_NODE"),
            new Rare(List.of("archive"), List.of("retention"), "record ADD_PACK", "record RELEASE_PACKS"),
            new Rare(
                    List.of("backlogs"),
                    List.of("damaged-pack", "filling-disk", "retention"),
                    "record NOTE_READERS",
                    "record RELEASE_LOG",
                    "request READ_STORED_MESSAGES"),
            new Rare(
                    List.of("commits"),
                    List.of("dismiss-losses", "purge"),
                    "request LIST_LOSSES",
                    "request PURGE_TOPIC"),
            new Rare(List.of("deduplicated-sends"), List.of("small-budgets"), "record SENT_BOUND"),
            new Rare(
                    List.of("grpc-ordered"),
                    List.of(),
                    "record POP_CHANGE_ORDERED",
                    "record POP_REVIVE_ORDERED",
                    "rpc NotifyClientTermination"),
            new Rare(
                    List.of("lite"),
                    List.of("reset-offsets"),
                    "record LITE_RESET",
                    "record LITE_SWEEP",
                    "request RESET_LITE_TOPIC"),
            new Rare(List.of("lite"), List.of("retention"), "record LITE_KEEP"),
            new Rare(List.of("raw-pops"), List.of(), "request QUERY_ASSIGNMENT"),
            new Rare(List.of("sends"), List.of("upgrade"), "request RAISE_FEATURE_LEVEL"),
            new Rare(List.of("replies"), List.of(), "request SEND_REPLY_MESSAGE", "request SEND_REPLY_MESSAGE_V2"),
            new Rare(List.of("retries"), List.of("reset-offsets"), "record FENCE_RETRIES"),
            new Rare(
                    List.of("retries"),
                    List.of(),
                    "request DISMISS_DEAD_LETTER",
                    "request HANDLE_DEAD_LETTERS",
                    "request RESEND_DEAD_LETTER"),
            new Rare(List.of("returning-group"), List.of("group-expiry"), "record EXPIRE_GROUP"),
            new Rare(List.of("timers"), List.of("recreate-topic"), "record TIMERS_SWEPT"),
            new Rare(
                    List.of("transactions"),
                    List.of("crash", "lost-responses", "transfer"),
                    "request CHECK_TRANSACTION_STATE"),
            new Rare(
                    List.of("users"),
                    List.of(),
                    "request AUTH_GET_ACL",
                    "request AUTH_LIST_ACL",
                    "request AUTH_LIST_USER"),
            new Rare(List.of("users"), List.of("crash-nameserver"), "record HINT_USER"),
            new Rare(List.of("verdicts"), List.of(), "record LITE_PARK", "request PARK_MESSAGE"),
            new Rare(List.of("waiting-rows"), List.of("retention"), "record DROP_TOMBSTONES", "record MARK_ROWS"));

    private final Catalog catalog = Catalog.all();
    private final Set<String> unusedFaults = new TreeSet<>(catalog.faults().keySet());
    private final Reach reach = new Reach();

    @Test
    void theGuaranteesHoldAndEverythingIsReached() {
        int round = 0;
        do {
            runRound(++round);
        } while (round < MAX_ROUNDS && !missing().isEmpty());

        assertEquals(List.of(), missing());
    }

    /** Runs each workload once, and then looks for what is still missing. */
    private void runRound(int round) {
        Random random = new Random(round);
        List<List<String>> workloads = deal(catalog.workloads().keySet(), random);
        List<List<String>> faults = deal(catalog.faults().keySet(), random);
        for (int i = 0; i < RUNS_PER_ROUND; i++) {
            run(new Plan(random.nextInt(1 << 30), workloads.get(i), faults.get(i), STEPS));
        }
        for (Rare rare : RARE) {
            for (int i = 0; i < SEEDS_PER_ROUND && !Collections.disjoint(reach.unreached(), rare.names); i++) {
                run(new Plan(random.nextInt(1 << 30), rare.workloads, rare.faults, Plan.STEPS));
            }
        }
        for (int i = 0; i < SEEDS_PER_ROUND && !unusedFaults.isEmpty(); i++) {
            run(new Plan(
                    random.nextInt(1 << 30), List.of("commits", "retries"), List.copyOf(unusedFaults), Plan.STEPS));
        }
    }

    /** Distributes names at random among the runs of a round. */
    private static List<List<String>> deal(Collection<String> names, Random random) {
        List<String> shuffled = new ArrayList<>(names);
        Collections.shuffle(shuffled, random);
        return IntStream.range(0, RUNS_PER_ROUND)
                .mapToObj(run -> shuffled.subList(
                        run * shuffled.size() / RUNS_PER_ROUND, (run + 1) * shuffled.size() / RUNS_PER_ROUND))
                .toList();
    }

    private void run(Plan plan) {
        Result result = SimulationTest.assertPasses(plan, catalog);
        reach.add(result.trace().reach);
        catalog.faults().forEach((name, fault) -> {
            if (fault.occurs()
                    ? result.occurrences().contains(name + ":1")
                    : plan.faults().contains(name)) {
                unusedFaults.remove(name);
            }
        });
    }

    private List<String> missing() {
        List<String> missing = new ArrayList<>(Exemptions.violations(reach.unreached()));
        unusedFaults.forEach(fault -> missing.add("the fault " + fault + " never occurs"));
        return missing;
    }
}
