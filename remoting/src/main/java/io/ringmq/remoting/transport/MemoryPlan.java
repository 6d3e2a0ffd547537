package io.ringmq.remoting.transport;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The division of a broker's heap and direct memory. Every budget, pool and cache that grows with the load takes its
 * limit from a {@link Share}. With the default settings and a heap of at least {@link #smallestHeapBytes}, all of them
 * can be full at the same time. A backup may need a larger heap. Immutable.
 *
 * @param grpc whether the node has a gRPC port
 * @param nameserver whether the node has an embedded nameserver
 * @param backup whether the node has a {@code backupUrl} or an {@code archiveUrl}
 * @param givenRequestBytes the setting {@code maxRequestBytesInFlight}, or empty for {@code auto}
 * @param givenPendingBytes the setting {@code maxPendingBytes}, or empty for {@code auto}
 */
public record MemoryPlan(
        long heapBytes,
        int rings,
        boolean grpc,
        boolean nameserver,
        boolean backup,
        Optional<Long> givenRequestBytes,
        Optional<Long> givenPendingBytes) {
    private static final long MIB = 1 << 20;

    /** The smallest pool for gRPC calls. A connection may use half of it, which holds the largest call. */
    private static final long MIN_GRPC_REQUEST_BYTES = 32 * MIB;

    /** The ports share one pool for requests if separate pools would be smaller than this. */
    private static final long MIN_SEPARATE_POOL_BYTES = 64 * MIB;

    /** The part of the heap that connections get even if the other shares leave less. */
    private static final int MIN_CONNECTIONS_DIVISOR = 100;

    /** The memory that a share is a part of, and the nodes that have it. */
    public enum Scope {
        /** The heap divided by the number of rings, once for each ring. */
        RING,
        /** The heap. */
        NODE,
        /** The heap of a node with a gRPC port. */
        GRPC,
        /** The heap of a node with an embedded nameserver. */
        EMBEDDED_NAMESERVER,
        /** The heap of a node with a backup. */
        BACKUP,
        /** The heap of a separate nameserver. */
        SEPARATE_NAMESERVER,
        /** The direct memory. */
        DIRECT,
        /** Memory outside the JVM, once for each ring, whose size follows that of the heap. */
        NATIVE
    }

    /** A part of the memory. The label of a budget is its name in refusals and metrics. */
    public enum Share {
        // Lowering a budget of replicated state can leave an upgraded ring over that budget.
        TOPICS("topics", Scope.RING, 14),
        GROUPS("groups", Scope.RING, 4),
        OFFSETS("offsets", Scope.RING, 7),
        QUEUE_LOCKS("queue locks", Scope.RING, 3),
        TRANSACTIONS("transactions", Scope.RING, 3),
        POPPED_MESSAGES("popped messages", Scope.RING, 2),
        POPPED_QUEUES("popped queues", Scope.RING, 2),
        USERS("users", Scope.RING, 2),
        QUOTAS("quotas", Scope.RING, 0.4, 0, 32),
        REMEMBERED_SENDS("remembered sends", Scope.RING, 4),
        IDEMPOTENT_PRODUCERS("idempotent producers", Scope.RING, 2),

        CONSUMERS("consumers", Scope.RING, 3),
        PRODUCERS("producers", Scope.RING, 2),
        REPLICATION("requests waiting for replication", Scope.RING, 6.25, 8, 64),
        STATISTICS("rate statistics", Scope.RING, 2),
        LARGE_RESPONSES("lists of queues or offsets", Scope.RING, 2),
        DELAYED_RETRIES("index of delayed retries", Scope.RING, 0.5),
        KEY_CACHE("cache of compacted keys", Scope.RING, 0.4, 0, 4),
        CHANGE_CACHE("cache of table changes", Scope.RING, 0.4, 0, 4),
        DEPARTED_MEMBERS("departed group members", Scope.RING, 0.2, 0, 4),
        ONEWAY_ENDS("one-way ends of transactions", Scope.RING, 0.2, 0, 4),
        FORWARDED_CHECKS("forwarded transaction checks", Scope.RING, 0.4, 0, 16),

        /** The most that the archive's cache and uploads borrow from the unused part of the budgets. */
        ARCHIVE("archive, borrowed from unused budgets", Scope.RING, 10, 1, 256),
        ACTIVITY("readers and senders, also borrowed", Scope.RING, 2, 0, 128),
        HISTORY("last hour of topics and groups, also borrowed", Scope.RING, 2, 0, 128),

        /** The requests of all ports. The minimum and the maximum apply to one pool. */
        REQUESTS("requests in flight", Scope.NODE, 12.5, 16, 128),
        LONG_POLLS("long polls and Telemetry streams", Scope.NODE, 3),
        AUDIT("unwritten audit log", Scope.NODE, 0.4, 0, 4),
        /** The most that connections get; see {@link MemoryPlan#connectionBytes}. */
        CONNECTIONS("connections", Scope.NODE, 25),
        GRPC_CLIENTS("gRPC clients", Scope.GRPC, 1.5),
        GRPC_ROUTES("cache of routes for gRPC", Scope.GRPC, 0.4),
        EMBEDDED_ROUTES("routes of an embedded nameserver", Scope.EMBEDDED_NAMESERVER, 4),

        /** The AWS SDK keeps 6.5 MiB once it has made each kind of request. */
        BACKUP_CLIENT("client of the backup's store", Scope.BACKUP, 0, 8, 8),
        BACKUP_BUFFERS("listings and uploads of the backup, for each ring", Scope.BACKUP, 0, 4, 4),
        NAMESERVER_ROUTES("routes", Scope.SEPARATE_NAMESERVER, 100.0 / 3),
        NAMESERVER_REQUESTS("requests in flight", Scope.SEPARATE_NAMESERVER, 12.5, 0, 256),

        UNSENT("unsent responses", Scope.DIRECT, 25),
        HTTP_BODIES("HTTP bodies in transit", Scope.DIRECT, 6.25, 0, 64),

        UNFLUSHED_STATE("unflushed state", Scope.NATIVE, 12.5, 8, 64);

        private final String label;
        private final Scope scope;
        private final double percent;
        private final long minBytes;
        private final long maxBytes;

        Share(String label, Scope scope, double percent) {
            this(label, scope, percent, 0, Long.MAX_VALUE / MIB);
        }

        Share(String label, Scope scope, double percent, long minMib, long maxMib) {
            this.label = label;
            this.scope = scope;
            this.percent = percent;
            minBytes = minMib * MIB;
            maxBytes = maxMib * MIB;
        }

        public String label() {
            return label;
        }

        public Scope scope() {
            return scope;
        }

        public double percent() {
            return percent;
        }

        /** Returns the size of this share, given the size of the memory that its {@link Scope} names. */
        public long of(long memoryBytes) {
            return clamp(percentOf(memoryBytes));
        }

        /** Returns the size of this share in this process. It does not apply to the shares of a ring. */
        public long ofThisProcess() {
            return of(
                    scope == Scope.DIRECT
                            ? maxDirectBytes()
                            : Runtime.getRuntime().maxMemory());
        }

        private long percentOf(long memoryBytes) {
            // Budgets are whole percentages, which must be the same number of bytes in every release.
            long onePercent = memoryBytes / 100;
            return (long) (percent == Math.rint(percent) ? onePercent * percent : memoryBytes * percent / 100);
        }

        private long clamp(long bytes) {
            return Math.max(minBytes, Math.min(maxBytes, bytes));
        }
    }

    /** Returns the limit of this process's direct memory. */
    public static long maxDirectBytes() {
        return PlatformDependent.maxDirectMemory();
    }

    /** Returns this process's -Xmx, or the usable heap on a JVM that does not report it. */
    public static long xmxBytes() {
        long usableBytes = Runtime.getRuntime().maxMemory();
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null
                    ? usableBytes
                    : Long.parseLong(jvm.getVMOption("MaxHeapSize").getValue());
        } catch (IllegalArgumentException e) {
            return usableBytes;
        }
    }

    /** Returns the smallest heap into which the default shares of a node with this many rings fit. */
    public static long smallestHeapBytes(int rings) {
        return Math.max(2, rings) * 128L * MIB;
    }

    /** Returns one ring's part of the heap. */
    public long ringHeapBytes() {
        return heapBytes / rings;
    }

    /** Returns the limit of one ring for requests that wait for replication. */
    public long pendingBytes() {
        return givenPendingBytes.orElse(Share.REPLICATION.of(ringHeapBytes()));
    }

    /**
     * Returns the size of the one pool for the requests of all ports, or empty if each port has a pool. Separate pools
     * are better where they are large enough, because a flood of one port then leaves the others alone.
     */
    public OptionalLong sharedRequestBytes() {
        long bytes = Share.REQUESTS.percentOf(heapBytes);
        return givenRequestBytes.isPresent() || bytes / ports() >= MIN_SEPARATE_POOL_BYTES
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(bytes, grpc ? MIN_GRPC_REQUEST_BYTES : Share.REQUESTS.minBytes));
    }

    /** Returns the size of the request pool that a ring's port uses. */
    public long requestBytes() {
        return givenRequestBytes.orElse(defaultRequestBytes());
    }

    /** Returns the size of the request pool that the gRPC port uses. */
    public long grpcRequestBytes() {
        return Math.max(MIN_GRPC_REQUEST_BYTES, requestBytes());
    }

    /** Returns the size of a request pool without a setting, which is what an embedded nameserver uses. */
    public long defaultRequestBytes() {
        return sharedRequestBytes().orElse(Share.REQUESTS.clamp(Share.REQUESTS.percentOf(heapBytes) / ports()));
    }

    private int ports() {
        return remotingPorts() + (grpc ? 1 : 0);
    }

    int remotingPorts() {
        return rings + (nameserver ? 1 : 0);
    }

    /**
     * Returns the memory for connections: what the other shares leave, and what the budgets do not use at present.
     * Connections are the only users that can give memory back at once.
     *
     * @param unusedBudgetBytes the free bytes of the rings' budgets
     */
    public long connectionBytes(long unusedBudgetBytes) {
        long others = Arrays.stream(Share.values())
                .filter(share -> share != Share.CONNECTIONS)
                .mapToLong(this::heapBytesOf)
                .sum();
        long left = heapBytes - heapReserveBytes() - others;
        long guaranteed = Math.max(heapBytes / MIN_CONNECTIONS_DIVISOR, left);
        return Math.min(Share.CONNECTIONS.of(heapBytes), guaranteed + unusedBudgetBytes);
    }

    /** Returns the most heap that a share takes in this node, for all rings and ports, while all shares are full. */
    public long heapBytesOf(Share share) {
        return switch (share) {
            case CONNECTIONS -> connectionBytes(0);
            case ARCHIVE, ACTIVITY, HISTORY -> 0;
            // Requests that were already read may exceed a pool by an eighth, and small frames have another eighth.
            case REQUESTS -> sharedRequestBytes().orElse(separateRequestBytes()) / 4 * 5;
            // Raft's cache of recent entries adds up to an eighth.
            case REPLICATION -> rings * (pendingBytes() / 8 * 9);
            case BACKUP_BUFFERS -> backup ? rings * share.of(heapBytes) : 0;
            default ->
                switch (share.scope) {
                    case RING -> rings * share.of(ringHeapBytes());
                    case NODE -> share.of(heapBytes);
                    case GRPC -> grpc ? share.of(heapBytes) : 0;
                    case EMBEDDED_NAMESERVER -> nameserver ? share.of(heapBytes) : 0;
                    case BACKUP -> backup ? share.of(heapBytes) : 0;
                    case SEPARATE_NAMESERVER, DIRECT, NATIVE -> 0;
                };
        };
    }

    private long separateRequestBytes() {
        return rings * requestBytes() + (grpc ? grpcRequestBytes() : 0) + (nameserver ? defaultRequestBytes() : 0);
    }

    /** Returns the sum of all shares of the heap. */
    public long plannedHeapBytes() {
        return Arrays.stream(Share.values()).mapToLong(this::heapBytesOf).sum();
    }

    /** Returns the heap that is kept for the collector, the node's own objects and the buffers of its threads. */
    public long heapReserveBytes() {
        return Math.max(32 * MIB, heapBytes / 10);
    }

    public boolean fitsHeap() {
        return plannedHeapBytes() + heapReserveBytes() <= heapBytes;
    }

    /** Returns the next multiple of 64 MiB, from this heap and {@link #smallestHeapBytes} on, into which the shares fit. */
    public long sufficientHeapBytes() {
        long stepBytes = 64 * MIB;
        long bytes = Math.max(smallestHeapBytes(rings), (heapBytes + stepBytes - 1) / stepBytes * stepBytes);
        while (!new MemoryPlan(bytes, rings, grpc, nameserver, backup, givenRequestBytes, givenPendingBytes)
                .fitsHeap()) {
            bytes += stepBytes;
        }
        return bytes;
    }

    /**
     * Returns the sum of all shares of the direct memory. Two users of the heap also count here: a gRPC call is in
     * direct memory until it has arrived, and so is a connection's incomplete TLS record, which is 2/5 of its cost.
     */
    public long plannedDirectBytes(long directBytes) {
        return Arrays.stream(Share.values())
                        .filter(share -> share.scope == Scope.DIRECT)
                        .mapToLong(share -> share.of(directBytes))
                        .sum()
                + (grpc ? grpcRequestBytes() : 0)
                + Share.CONNECTIONS.of(heapBytes) / 5 * 2;
    }

    /** Returns whether a third of the direct memory is left for Raft, reads and what the allocator keeps. */
    public boolean fitsDirect(long directBytes) {
        return plannedDirectBytes(directBytes) + directBytes / 3 <= directBytes;
    }
}
