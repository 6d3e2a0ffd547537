package io.ringmq.chaos.fault;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A node is killed, loses all its data and comes back under its id and address; after a while an operator removes it
 * from its rings and adds it again, so that it copies everything.
 *
 * @param killsWhileCopying how often it is killed while it copies
 */
record WipedDisk(int killsWhileCopying) implements Fault {
    private static final int MIN_HELD_BACK_MS = 500;
    private static final int MAX_HELD_BACK_MS = 4_000;
    private static final int MAX_RUN_MS = 500;
    /** A ring whose log has never been truncated is replicated from its first entry, and not copied. */
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(15);

    @Override
    public void inject(FaultContext context) {
        List<Integer> victim = Victims.ANY.choose(context);
        Kill.now(context, victim);
        replace(context, victim.get(0), killsWhileCopying);
    }

    /** Gives a stopped node an empty disk, starts it, and makes it copy all data. */
    static void replace(FaultContext context, int node, int killsWhileCopying) {
        context.note("the data of " + context.cluster().spec().nodeName(node) + " are gone");
        context.cluster().wipe(node);
        context.cluster().startNode(node);
        context.sustain(MIN_HELD_BACK_MS, MAX_HELD_BACK_MS);
        try (Operator operator = new Operator(context)) {
            operator.remove(node);
            operator.addLearner(node);
            for (int kill = 0; kill < killsWhileCopying; kill++) {
                killWhileCopying(context, node);
                // A start has its own timeout, and must not use up the time for the copy.
                context.cluster().startNode(node);
            }
            operator.add(node);
        }
    }

    private static void killWhileCopying(FaultContext context, int node) {
        boolean copies = context.cluster().await().holds(COPY_TIMEOUT, () -> isCopying(context, node));
        context.sustain(0, MAX_RUN_MS);
        context.cluster().kill(node);
        boolean hit = copies && isCopying(context, node);
        context.note("kill -9 of " + context.cluster().spec().nodeName(node)
                + (hit ? " while it copied" : copies ? " after it had copied" : ", which did not copy"));
    }

    private static boolean isCopying(FaultContext context, int node) {
        return IntStream.range(0, context.cluster().spec().rings())
                .mapToObj(ring -> context.cluster()
                        .spec()
                        .dataDir(node)
                        .resolve(context.cluster().spec().ringName(ring)))
                .anyMatch(NodeFiles::isCopying);
    }
}
