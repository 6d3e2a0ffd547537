package io.ringmq.broker.group;

import io.ringmq.broker.budget.Budget;
import io.ringmq.broker.budget.Budgets;
import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.time.Timer;
import io.ringmq.remoting.body.HeartbeatBodies.HeartbeatBody;
import io.ringmq.remoting.transport.MemoryPlan.Share;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the clients connected to this replica and, behind one address, the consumers of the other replicas. It
 * notifies the members of a consumer group when the group changes, so that they rebalance immediately. Thread-safe.
 */
public final class GroupMembers {
    /** The time without a heartbeat after which a client expires. Stock clients send one every 30 s. */
    static final long EXPIRY_MS = 120_000;

    private static final long SWEEP_INTERVAL_MS = 10_000;
    private static final int MAX_CONSUMERS_PER_GROUP = 10_000;
    private static final int MAX_REFUSALS = 256;

    /** The group name under which requesters are stored, since they are identified by client id alone. */
    private static final String NO_GROUP = "";

    /** The group name for the latest other connection that names a known requester, and has sent no heartbeat. */
    private static final String UNCONFIRMED = "unconfirmed";

    private static final Logger LOG = LoggerFactory.getLogger(GroupMembers.class);

    private final MemberTable consumers;
    private final ConsumerGroups groups;
    private final MemberTable producers;

    /** The clients that wait for replies, as named in their requests. */
    private final MemberTable requesters;

    private final CatalogView catalog;
    private final Clock clock;
    private final Timer timer;
    private final ThrottledBroadcasts broadcasts;
    private final long maxDepartedBytes;
    private volatile BiConsumer<String, ConsumerProfile> subscriptions = (group, profile) -> {};
    /** The directory of all replicas' consumers. It is null unless the ring has one address. */
    private @Nullable MemberDirectory directory;

    private final AtomicLong changes = new AtomicLong();
    private final UnregisteredConsumers unregistered = new UnregisteredConsumers();
    private boolean sweepScheduled;

    /**
     * Creates an empty membership.
     *
     * @param clock a monotonic clock, since a clock jump would expire all members at once, or none
     */
    public GroupMembers(CatalogView catalog, Budgets budgets, Clock clock, Timer timer) {
        consumers = new MemberTable(new MemberBudget(budgets, Share.CONSUMERS), MAX_CONSUMERS_PER_GROUP);
        groups = new ConsumerGroups(consumers);
        // Registering a producer needs no right, so producers have their own budget and cannot use up that of
        // consumers.
        MemberBudget forProducers = new MemberBudget(budgets, Share.PRODUCERS);
        producers = new MemberTable(forProducers, Integer.MAX_VALUE);
        requesters = new MemberTable(forProducers, Integer.MAX_VALUE);
        maxDepartedBytes = budgets.heapBytes(Share.DEPARTED_MEMBERS);
        this.catalog = catalog;
        this.clock = clock;
        this.timer = timer;
        broadcasts = new ThrottledBroadcasts(
                this::broadcast, clock::millis, timer.delayedBy(ThrottledBroadcasts.INTERVAL_MS));
    }

    /** Returns the consumer groups with members on this replica. */
    public ConsumerGroups consumers() {
        return groups;
    }

    /** Adds a listener that gets a member's subscriptions with each heartbeat. It must not block. */
    public synchronized void onSubscriptions(BiConsumer<String, ConsumerProfile> listener) {
        subscriptions = subscriptions.andThen(listener);
    }

    /** Starts to include the consumers of other replicas. Must be called before any request. */
    MemberDirectory share() {
        directory = new MemberDirectory(consumers, maxDepartedBytes);
        return directory;
    }

    /** Returns whether the consumers of other replicas are included. */
    boolean isShared() {
        return directory != null;
    }

    /**
     * Records a client that acts in a group, in case it is one of the {@link UnregisteredConsumers}.
     *
     * @param consuming whether it requests messages
     */
    void trackIfUnregistered(String group, ClientEndpoint client, boolean consuming) {
        if (consumers.profile(group, client) == null
                && consumers.hasMembers(group)
                && !unregistered.consumes(group, client)
                && unregistered.track(group, client, consuming, clock.millis())
                && consuming) {
            // The client may have missed a change while it was reconnecting.
            notifyClients(group, Stream.of(client));
        }
    }

    /** Returns a counter that grows with each heartbeat that changes a consumer group. */
    long changes() {
        return changes.get();
    }

    /** Removes the unregistered consumers that have disconnected or become members. */
    void pruneUnregistered() {
        unregistered.prune(consumers);
    }

    /**
     * Returns the groups in which a connection to this replica is consuming and its first heartbeat is still expected.
     */
    List<String> unsettledGroups() {
        return unregistered.groupsSince(clock.millis() - MemberDirectory.MOVE_MS);
    }

    /** Handles a group's heartbeat that another replica received. */
    void onRemoteHeartbeat(String group) {
        ConsumerProfile profile = consumers.profile(group);
        if (profile != null) {
            subscriptions.accept(group, profile);
        }
    }

    /** Returns the producer groups with members on this replica. */
    public MemberTable producers() {
        return producers;
    }

    /**
     * Records a heartbeat. Each of its groups is accepted or refused separately.
     *
     * @param joined receives each consumer group that was accepted
     * @return the reason, if producer groups were refused but the heartbeat has consumer groups and all of those were
     *     accepted; otherwise null
     * @throws RefusedException for any other refusal
     */
    @Nullable
    String recordHeartbeat(Call call, Heartbeats.Heartbeat heartbeat, Consumer<String> joined) {
        GroupMember member = member(call, heartbeat.client());
        requesters.confirm(member);
        RefusedException consumerRefusal = forEach(heartbeat.consumerGroups(), consuming -> {
            recordConsumer(consuming.group(), member, consuming.profile());
            joined.accept(consuming.group());
        });
        RefusedException forProducers =
                forEach(heartbeat.producerGroups(), group -> producers.recordHeartbeat(group, member));
        scheduleSweep();
        if (consumerRefusal != null) {
            throw consumerRefusal;
        }
        if (forProducers != null && heartbeat.consumerGroups().isEmpty()) {
            throw forProducers;
        }
        return forProducers == null ? null : forProducers.getMessage();
    }

    /** Applies the action to each group and returns the first refusal. Stops after {@link #MAX_REFUSALS} refusals. */
    private static <T> @Nullable RefusedException forEach(List<T> groups, Consumer<T> action) {
        List<RefusedException> refusals = new ArrayList<>();
        for (int i = 0; i < groups.size() && refusals.size() < MAX_REFUSALS; i++) {
            try {
                action.accept(groups.get(i));
            } catch (RefusedException e) {
                refusals.add(e);
            }
        }
        return refusals.isEmpty() ? null : refusals.get(0);
    }

    private void recordConsumer(String group, GroupMember member, @Nullable ConsumerProfile reported) {
        boolean resubscribed = reported != null && !reported.equals(consumers.profile(group, member.endpoint()));
        boolean rebalance = directory == null
                ? consumers.recordHeartbeat(group, member, reported)
                : directory.recordHeartbeat(group, member, reported);
        if (rebalance || resubscribed) {
            changes.incrementAndGet();
        }
        if (rebalance) {
            notifyMembers(group);
        }
        if (reported != null) {
            subscriptions.accept(group, reported);
        }
    }

    private GroupMember member(Call call, ClientInfo client) {
        return new GroupMember(
                client.id(), Budget.payer(call), call.client(), client.language(), client.version(), clock.millis());
    }

    /**
     * Records the client that a request names as the receiver of its reply. That client is assumed to be on this
     * connection unless a heartbeat says otherwise, since clients also forward the requests of others. If the budget is
     * full, the request still proceeds.
     */
    public void recordRequester(Call call, ClientInfo client) {
        GroupMember member = member(call, client);
        boolean isPlausible = isPlausible(member);
        if (client.id().length() > HeartbeatBody.MAX_CLIENT_ID_CHARS
                || (!isPlausible && producers.hasConnection(member.endpoint()))) {
            return;
        }
        try {
            requesters.recordHeartbeat(isPlausible ? NO_GROUP : UNCONFIRMED, member);
            scheduleSweep();
        } catch (RefusedException e) {
            LOG.debug("the budget has no space for requester {}", call.client().hostAndPort(), e);
        }
    }

    private boolean isPlausible(GroupMember requester) {
        List<GroupMember> reported = producers.withClientId(requester.clientId());
        if (producers.hasConnection(requester.endpoint())) {
            return reported.stream().anyMatch(producer -> producer.endpoint().equals(requester.endpoint()));
        }
        return requesters.withClientId(requester.clientId(), NO_GROUP::equals).stream()
                .noneMatch(known -> Objects.equals(known.user(), requester.user())
                        && !known.endpoint().equals(requester.endpoint()));
    }

    /** Returns whether a connected client has sent this replica a request that expects a reply. */
    public boolean hasRequesters() {
        return !requesters.isEmpty();
    }

    /** Returns the time since a client's last heartbeat. */
    long silentMs(GroupMember member) {
        return clock.millis() - member.lastSeenMs();
    }

    /**
     * Returns the members of one user that may wait for a client id's replies, the most likely first. Anyone can claim
     * any id in a heartbeat, so an authenticated client must also have sent a request here. The earliest such client is
     * the first. Its connection can be half-open, so those on which its user has sent the client's requests follow.
     *
     * @param isRequester whether a user may get the reply; without access control, every client may
     */
    public List<GroupMember> requesters(String clientId, Predicate<String> isRequester) {
        List<GroupMember> senders = requesters.withClientId(clientId, NO_GROUP::equals);
        Stream<GroupMember> reported = producers.withClientId(clientId).stream()
                .filter(producer -> producer.user() == null
                        || senders.stream().anyMatch(sender -> sender.endpoint().equals(producer.endpoint())));
        return Stream.concat(reported, senders.stream())
                .filter(member -> member.user() == null || isRequester.test(member.user()))
                .limit(1)
                .flatMap(first -> Stream.concat(Stream.of(first), otherConnections(first)))
                .toList();
    }

    private Stream<GroupMember> otherConnections(GroupMember requester) {
        return requesters.withClientId(requester.clientId()).stream()
                .filter(member -> Objects.equals(member.user(), requester.user()))
                .filter(member -> !member.endpoint().equals(requester.endpoint()));
    }

    /** Handles the unregistration of a consumer. */
    void consumerLeft(Call call, String group, ClientInfo client) {
        if (directory != null) {
            notifyAll(directory.left(group, member(call, client)));
        } else if (consumers.leave(group, client.id(), call.client())) {
            notifyMembers(group);
        }
    }

    /** Handles the unregistration of a producer. */
    void producerLeft(String group, String clientId, ClientEndpoint endpoint) {
        producers.leave(group, clientId, endpoint);
    }

    /** Removes the clients of a closed connection. */
    public void disconnected(ClientEndpoint endpoint) {
        producers.removeByConnection(endpoint);
        requesters.removeByConnection(endpoint);
        notifyAll(
                directory == null
                        ? consumers.removeByConnection(endpoint)
                        : directory.onDisconnect(endpoint, clock.millis()));
    }

    private synchronized void scheduleSweep() {
        if (!sweepScheduled) {
            sweepScheduled = true;
            timer.after(SWEEP_INTERVAL_MS, this::sweep);
        }
    }

    private void sweep() {
        synchronized (this) {
            sweepScheduled = false;
        }
        try {
            long seenBeforeMs = clock.millis() - EXPIRY_MS;
            producers.expire(seenBeforeMs);
            requesters.expire(seenBeforeMs);
            if (directory == null) {
                notifyAll(consumers.expire(seenBeforeMs));
            }
        } finally {
            if (!consumers.isEmpty() || !producers.isEmpty() || !requesters.isEmpty()) {
                scheduleSweep();
            }
        }
    }

    void notifyAll(Collection<String> groups) {
        groups.forEach(this::notifyMembers);
    }

    /** Makes the members of a group rebalance. */
    public void notifyMembers(String group) {
        broadcasts.request(
                group,
                () -> consumers.hasMembers(group) || !unregistered.of(group).isEmpty());
    }

    private int broadcast(String group) {
        List<GroupMember> members = consumers.all(group);
        notifyClients(
                group, Stream.concat(members.stream().map(GroupMember::endpoint), unregistered.of(group).stream()));
        return members.size() + unregistered.of(group).size();
    }

    private void notifyClients(String group, Stream<ClientEndpoint> clients) {
        GroupConfig config = catalog.group(group);
        if (config != null && !config.notifyOnChange()) {
            return;
        }
        clients.distinct().forEach(client -> client.membersChanged(group));
    }
}
