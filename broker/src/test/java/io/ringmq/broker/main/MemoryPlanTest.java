package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.transport.ConnectionAcceptor;
import io.ringmq.remoting.transport.EventLoops;
import io.ringmq.remoting.transport.MemoryPlan;
import io.ringmq.remoting.transport.MemoryPlan.Scope;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import io.ringmq.remoting.transport.ProcessLimits;
import io.ringmq.remoting.transport.ServerOptions;
import io.ringmq.remoting.transport.SharedMemoryPool;
import io.ringmq.store.GeneratedSection;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class MemoryPlanTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;
    private static final MemoryPlan SMALLEST = plan(256 * MIB, 1, true, true);

    /** The shares that refuse no request of a client when they are full. */
    private static final EnumSet<Share> INTERNAL_SHARES = EnumSet.of(
            Share.STATISTICS,
            Share.DELAYED_RETRIES,
            Share.KEY_CACHE,
            Share.CHANGE_CACHE,
            Share.DEPARTED_MEMBERS,
            Share.ONEWAY_ENDS,
            Share.FORWARDED_CHECKS,
            Share.ARCHIVE,
            Share.ACTIVITY,
            Share.HISTORY,
            Share.GRPC_ROUTES,
            Share.BACKUP_CLIENT,
            Share.BACKUP_BUFFERS,
            Share.NAMESERVER_REQUESTS,
            Share.UNFLUSHED_STATE);

    private static MemoryPlan plan(long heapBytes, int rings, boolean grpc, boolean nameserver) {
        return new MemoryPlan(heapBytes, rings, grpc, nameserver, false, Optional.empty(), Optional.empty());
    }

    /** Returns the default plans for heaps from the smallest to 64 GiB, in steps of about 3 %. */
    private static List<MemoryPlan> defaultPlans() {
        List<MemoryPlan> plans = new ArrayList<>();
        for (int rings : new int[] {1, 2, 3, 4, 8, 16}) {
            for (long heap = MemoryPlan.smallestHeapBytes(rings); heap <= 64 * GIB; heap += heap / 32) {
                for (int features = 0; features < 4; features++) {
                    plans.add(plan(heap, rings, features % 2 == 1, features >= 2));
                }
            }
        }
        return plans;
    }

    @Test
    void theDefaultSharesLeaveATenthOfTheHeapAndAtLeast32MiB() {
        for (MemoryPlan plan : defaultPlans()) {
            long freeBytes = plan.heapBytes() - plan.plannedHeapBytes();
            assertTrue(freeBytes >= Math.max(32 * MIB, plan.heapBytes() / 10), () -> plan + " leaves " + freeBytes);
        }
    }

    @Test
    void aBackupHasSharesThatAreReportedIfTheyDoNotFit() {
        for (MemoryPlan plan : defaultPlans()) {
            assertTrue(withBackup(plan, 4 * plan.heapBytes()).fitsHeap(), plan::toString);
        }
        assertTrue(withBackup(SMALLEST, 512 * MIB).fitsHeap());
        assertTrue(withBackup(plan(256 * MIB, 1, false, false), 256 * MIB).fitsHeap());
        assertEquals(
                Optional.of("give it a heap of at least 512 MiB (-Xmx)"),
                shortage(withBackup(SMALLEST, 256 * MIB), GIB));
    }

    @Test
    void theAdvisedHeapEndsTheWarning() {
        List<MemoryPlan> tooSmall = defaultPlans().stream()
                .map(plan -> withBackup(plan, plan.heapBytes() / 2))
                .filter(plan -> !plan.fitsHeap())
                .toList();
        assertFalse(tooSmall.isEmpty());

        for (MemoryPlan plan : tooSmall) {
            String advice = shortage(plan, 64 * GIB).orElseThrow();
            long advisedBytes = Long.parseLong(advice.replaceAll("\\D", "")) * MIB;
            assertTrue(withBackup(plan, advisedBytes).fitsHeap(), () -> plan + ": " + advice);
        }
    }

    @Test
    void theAdviceIncludesTheSurvivorSpaceOfTheSerialCollector() {
        MemoryPlan serial = plan(256 * MIB * 29 / 30, 1, true, true);

        assertEquals(
                Optional.of("give it a heap of at least 265 MiB (-Xmx)"),
                NodeMemory.shortage(serial, GIB, () -> 256 * MIB));
    }

    private static Optional<String> shortage(MemoryPlan plan, long directBytes) {
        return NodeMemory.shortage(plan, directBytes, plan::heapBytes);
    }

    private static MemoryPlan withBackup(MemoryPlan plan, long heapBytes) {
        return new MemoryPlan(
                heapBytes, plan.rings(), plan.grpc(), plan.nameserver(), true, Optional.empty(), Optional.empty());
    }

    @Test
    void theDefaultSharesLeaveAThirdOfTheDirectMemory() {
        for (MemoryPlan plan : defaultPlans()) {
            assertTrue(plan.plannedDirectBytes(plan.heapBytes()) <= plan.heapBytes() / 3 * 2, plan::toString);
        }
    }

    @Test
    void theSharesOfASeparateNameserverFit() {
        long heap = 126 * MIB;
        long bytes = Share.NAMESERVER_ROUTES.of(heap)
                + Share.NAMESERVER_REQUESTS.of(heap) / 4 * 5
                + Share.CONNECTIONS.of(heap);

        assertTrue(bytes + 32 * MIB <= heap);
    }

    @Test
    void aHeapOf1GiBForEachPortHasTheLargestPools() {
        for (int rings = 1; rings <= 8; rings++) {
            MemoryPlan plan = plan((rings + 1) * GIB, rings, true, false);

            assertEquals(OptionalLong.empty(), plan.sharedRequestBytes());
            assertEquals(
                    List.of(128 * MIB, 128 * MIB, 64 * MIB),
                    List.of(plan.requestBytes(), plan.grpcRequestBytes(), plan.pendingBytes()));
        }
    }

    @Test
    void theLargestMessageFitsIntoThePoolsOfATinyHeap() {
        MemoryPlan plan = plan(64 * MIB, 3, true, true);
        SharedMemoryPool pool = new ProcessLimits(plan).requests(plan.grpcRequestBytes());
        AtomicLong connection = new AtomicLong();

        assertTrue(pool.take(connection, 15 * MIB + MIB / 2, 0), "a gRPC call");
        pool.release(connection, connection.get());
        assertTrue(pool.take(pool.cost(CommandCodec.MAX_FRAME_BYTES)), "a frame");
    }

    @Test
    void connectionsGetAQuarterOfTheHeapUntilTheBudgetsAreHalfFull() {
        assertEquals(Share.CONNECTIONS.of(256 * MIB), SMALLEST.connectionBytes(62 * MIB));
        assertEquals(SMALLEST.connectionBytes(0) + 10 * MIB, SMALLEST.connectionBytes(10 * MIB));
    }

    @Test
    void connectionsKeepTheirMemoryWhileARingIsClosedForACopyFromItsLeader() {
        NodeMemory memory = new NodeMemory(SMALLEST);
        try (EventLoops loops = new EventLoops("test", 1, memory.limits())) {
            ConnectionAcceptor port = new ConnectionAcceptor(
                    ServerOptions.defaults("127.0.0.1", 0),
                    true,
                    loops,
                    null,
                    () -> {},
                    loops.throttledLog(LoggerFactory.getLogger(MemoryPlanTest.class)));
            int before = port.maxConnections();

            memory.resizeConnections(Stream.empty());

            assertEquals(before, port.maxConnections());
        }
    }

    @Test
    void settingsApplyToEachRingAndAreReportedIfTheyDoNotFit() {
        MemoryPlan plan = new MemoryPlan(GIB, 2, true, false, false, Optional.of(200 * MIB), Optional.of(100 * MIB));

        assertEquals(OptionalLong.empty(), plan.sharedRequestBytes());
        assertEquals(
                List.of(200 * MIB, 200 * MIB, 100 * MIB),
                List.of(plan.requestBytes(), plan.grpcRequestBytes(), plan.pendingBytes()));
        assertTrue(shortage(plan, GIB).orElseThrow().startsWith("lower maxRequestBytesInFlight"));
        assertEquals(Optional.of("raise -XX:MaxDirectMemorySize"), shortage(SMALLEST, 64 * MIB));
        assertEquals(Optional.empty(), shortage(SMALLEST, 256 * MIB));
    }

    @Test
    void theManualListsEveryShare() throws IOException {
        GeneratedSection.check("docs/reference/limits.md", "memory", tables(EnumSet.complementOf(INTERNAL_SHARES)));
        GeneratedSection.check(
                "docs/development/internal-limits.md",
                "memory",
                tables(INTERNAL_SHARES) + "In this example the shares of both pages add up to "
                        + mib(SMALLEST.plannedHeapBytes()) + " MiB of heap.");
    }

    private static String tables(Set<Share> shares) {
        return table(shares, "share of the heap, divided among the rings", Scope.RING)
                + table(shares, "share of the heap", Scope.NODE, Scope.GRPC, Scope.EMBEDDED_NAMESERVER)
                + table(shares, "heap of a node with a backup, in addition", Scope.BACKUP)
                + table(shares, "share of the direct memory", Scope.DIRECT)
                + table(shares, "outside the JVM, for each ring, as a share of the heap", Scope.NATIVE)
                + table(shares, "share of a separate nameserver's heap", Scope.SEPARATE_NAMESERVER);
    }

    private static String table(Set<Share> shares, String heading, Scope... scopes) {
        String rows = shares.stream()
                .filter(share -> List.of(scopes).contains(share.scope()))
                .map(share -> "| " + share.label() + " | " + size(share) + " | " + mib(exampleBytes(share)) + " | "
                        + whenFull(share) + " |\n")
                .collect(Collectors.joining());
        return rows.isEmpty() ? "" : "| use | " + heading + " | MiB | when full |\n|---|---|---|---|\n" + rows + "\n";
    }

    private static long exampleBytes(Share share) {
        long inHeap = SMALLEST.heapBytesOf(share);
        return inHeap > 0 ? inHeap : share.of(SMALLEST.heapBytes());
    }

    private static String size(Share share) {
        long minBytes = share.of(0);
        long maxBytes = share.of(1_024 * GIB);
        String percent = number(share.percent(), 2) + " %";
        if (minBytes == maxBytes) {
            return mib(minBytes) + " MiB";
        }
        if (share == Share.CONNECTIONS) {
            return "the rest, up to " + percent;
        }
        return maxBytes > GIB
                ? percent
                : percent + ", " + (minBytes > 0 ? mib(minBytes) + " to " : "at most ") + mib(maxBytes) + " MiB";
    }

    private static String mib(long bytes) {
        return number((double) bytes / MIB, 1);
    }

    private static String number(double value, int decimals) {
        return BigDecimal.valueOf(value)
                .setScale(decimals, RoundingMode.HALF_UP)
                .stripTrailingZeros()
                .toPlainString();
    }

    private static String whenFull(Share share) {
        return switch (share) {
            case TOPICS,
                    GROUPS,
                    OFFSETS,
                    QUEUE_LOCKS,
                    TRANSACTIONS,
                    POPPED_MESSAGES,
                    POPPED_QUEUES,
                    USERS,
                    QUOTAS,
                    CONSUMERS,
                    PRODUCERS -> "[budget](#budgets)";
            case ARCHIVE,
                    REMEMBERED_SENDS,
                    IDEMPOTENT_PRODUCERS,
                    DEPARTED_MEMBERS,
                    ACTIVITY,
                    KEY_CACHE,
                    CHANGE_CACHE,
                    GRPC_ROUTES -> "eviction";
            case REPLICATION -> "`SYSTEM_BUSY` (2)";
            case HISTORY -> "further ones have none";
            case STATISTICS -> "only totals count";
            case LARGE_RESPONSES -> "`INVALID_PARAMETER` (29), also above 16 MiB";
            case DELAYED_RETRIES -> "retries count as lag later";
            case ONEWAY_ENDS -> "no retries";
            case FORWARDED_CHECKS -> "checks wait";
            case REQUESTS -> "reading pauses, then `SYSTEM_BUSY` (2); `TOO_MANY_REQUESTS`";
            case NAMESERVER_REQUESTS -> "reading pauses";
            case LONG_POLLS -> "`SYSTEM_BUSY` (2), `POLLING_FULL` (209), `TOO_MANY_REQUESTS`";
            case AUDIT -> "lines are dropped";
            case CONNECTIONS, HTTP_BODIES -> "a connection is closed";
            case GRPC_CLIENTS -> "`TOO_MANY_REQUESTS`";
            case EMBEDDED_ROUTES, NAMESERVER_ROUTES ->
                "[new topics get no route](../how-to/repair.md#refused-registrations)";
            case UNSENT -> "pulls and pops return less, or wait up to 5 s";
            case BACKUP_CLIENT, BACKUP_BUFFERS -> "does not grow";
            case UNFLUSHED_STATE -> "the state is flushed";
        };
    }
}
