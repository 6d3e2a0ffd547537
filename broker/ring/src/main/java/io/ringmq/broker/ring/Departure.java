package io.ringmq.broker.ring;

import io.ringmq.raft.Candidacy;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.remoting.transport.RequestSpec;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Takes a replica out of service gracefully, for maintenance or a planned stop. A stock client keeps using an address
 * until it next fetches the route, and pauses after every failed request. The replica therefore first <i>stands
 * aside</i>: another replica leads, and this one continues to serve its remaining clients. It shortens their long
 * polls, so that none is open when it stops. Thread-safe.
 */
public final class Departure implements Candidacy {
    /** The reason why a node that is about to stop is ineligible to lead. */
    public static final String STOPPING = "stopping";

    /** The maximum hold time of a long poll while the replica stands aside. */
    static final long HOLD_MS = 1_000;

    /** The time without a request after which no client is assumed to use this replica. */
    static final long QUIET_MS = 2 * HOLD_MS;

    /**
     * The time without another leader after which clients are assumed to have nowhere to go, as when all nodes are
     * stopped together.
     */
    static final long LEADERLESS_MS = 3_000;

    private static final long NEVER = Long.MAX_VALUE;
    private static final Set<Integer> SENDS =
            Set.of(RequestCode.SEND_MESSAGE, RequestCode.SEND_MESSAGE_V2, RequestCode.SEND_BATCH_MESSAGE);

    private final RaftGroup group;
    private final Candidacy candidacy;
    private final Runnable leaveRoutes;
    private final BooleanSupplier hasRequesters;
    private final BooleanSupplier prepareDisconnect;
    private final LongSupplier uptimeMs;

    /**
     * The open connections of clients that find this replica through a route. Nodes, tools and the SDK's producers do
     * not depend on routes.
     */
    private final Set<Connection> clients = ConcurrentHashMap.newKeySet();

    private final Set<String> withheld = new HashSet<>();
    private volatile long asideSinceMs = NEVER;
    private volatile long lastUsedMs;
    private volatile boolean transferring;
    private long stoppingSinceMs = NEVER;
    private long ledMs;
    private boolean leftRoutes;

    /**
     * Creates the departure of a replica.
     *
     * @param leaveRoutes permanently unregisters the replica from the nameservers
     * @param hasRequesters whether clients wait for replies through this replica, which other nodes can find only while
     *     it is registered
     */
    Departure(
            RaftGroup group,
            Candidacy candidacy,
            Runnable leaveRoutes,
            BooleanSupplier hasRequesters,
            BooleanSupplier prepareDisconnect,
            LongSupplier uptimeMs) {
        this.group = group;
        this.candidacy = candidacy;
        this.leaveRoutes = leaveRoutes;
        this.hasRequesters = hasRequesters;
        this.prepareDisconnect = prepareDisconnect;
        this.uptimeMs = uptimeMs;
        lastUsedMs = uptimeMs.getAsLong();
    }

    /** Wraps the handlers so that their clients are tracked. */
    HandlerTable watching(HandlerTable table) {
        return table.wrapping(this::watching);
    }

    private RequestHandler watching(int code, RequestHandler handler) {
        boolean uses = SENDS.contains(code) || (RequestSpec.isLongPoll(code) && code != RequestCode.GET_TABLE_CHANGES);
        if (!uses && code != RequestCode.HEART_BEAT) {
            return handler;
        }
        return (request, responder) -> {
            trackClient(request, responder.connection());
            handler.handle(uses && asideSinceMs != NEVER ? recordUseAndShorten(request) : request, responder);
        };
    }

    private void trackClient(Command request, Connection connection) {
        if (!clients.contains(connection) && !LeaderFields.isRedirectable(request)) {
            clients.add(connection);
            if (!connection.isOpen()) {
                disconnected(connection);
            }
        }
    }

    private Command recordUseAndShorten(Command request) {
        lastUsedMs = uptimeMs.getAsLong();
        String hold = RequestSpec.of(request.code()).holdField();
        boolean isLong = hold != null && new HeaderReader(request).number(hold, 0) > HOLD_MS;
        return hold != null && isLong ? request.withField(hold, Long.toString(HOLD_MS)) : request;
    }

    void disconnected(Connection connection) {
        clients.remove(connection);
    }

    @Override
    public CompletableFuture<Void> withhold(String reason) {
        synchronized (this) {
            withheld.add(reason);
        }
        CompletableFuture<Void> handedOver = candidacy.withhold(reason);
        update();
        return handedOver;
    }

    @Override
    public void resume(String reason) {
        synchronized (this) {
            withheld.remove(reason);
        }
        candidacy.resume(reason);
        update();
    }

    @Override
    public Set<String> reasons() {
        return candidacy.reasons();
    }

    /** Updates whether the replica stands aside. Must be called when the leader changes. */
    synchronized void update() {
        if (withheld.isEmpty() || group.isLeader()) {
            asideSinceMs = NEVER;
        } else if (asideSinceMs == NEVER && isLedByAnother()) {
            asideSinceMs = uptimeMs.getAsLong();
        }
    }

    private boolean isLedByAnother() {
        RaftPeer leader = group.leader();
        return leader != null && !leader.equals(group.self());
    }

    /** Prepares for a balancer to cut the connections. The caller polls this until it is true, and then calls {@link #begin}. */
    public boolean prepare() {
        return prepareDisconnect.getAsBoolean();
    }

    /** Starts the leadership transfer before the process ends. The caller must then poll {@link #isOver}. */
    public void begin() {
        synchronized (this) {
            stoppingSinceMs = uptimeMs.getAsLong();
            ledMs = stoppingSinceMs;
        }
        transferring = true;
        // If the transfer fails, the candidacy retries it.
        withhold(STOPPING).whenComplete((done, failure) -> transferring = false);
    }

    /**
     * Returns whether the replica has waited long enough for its clients. Once another replica leads, this also removes
     * the replica from the routes, unless replies still have to find it. A leadership transfer is awaited even without
     * clients, because closing the group in the middle of one forces an election.
     *
     * @param drainMs the time within which every client fetches its routes, which is also the maximum wait
     */
    public boolean isOver(long drainMs) {
        prepare(); // a preparation expires
        long nowMs = uptimeMs.getAsLong();
        boolean led = isLedByAnother();
        if (led && !hasRequesters.getAsBoolean() && leavesRoutesNow()) {
            leaveRoutes.run();
        }
        if ((clients.isEmpty() && !transferring)
                || (!led && group.membership().voters().size() == 1)) {
            return true;
        }
        synchronized (this) {
            ledMs = led ? nowMs : ledMs;
            boolean allHaveMoved = nowMs - drainMs >= asideSinceMs && nowMs - lastUsedMs >= QUIET_MS;
            return allHaveMoved || nowMs - ledMs >= LEADERLESS_MS || nowMs - stoppingSinceMs >= drainMs;
        }
    }

    private synchronized boolean leavesRoutesNow() {
        boolean first = !leftRoutes;
        leftRoutes = true;
        return first;
    }
}
