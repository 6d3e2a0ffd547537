package io.ringmq.namesrv.route;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one broker group and its leader. Immutable.
 *
 * <p><b>Fencing.</b> A registration takes or keeps broker id 0 only if its term is at least the highest term that has
 * held that id here. A delayed registration from a deposed leader therefore changes nothing.
 *
 * <p><b>Restored rings.</b> A ring that was emptied or restored from files starts again with lower terms. Its leader is refused
 * and learns the highest term. It then has a majority confirm its leadership, which a deposed leader cannot do, and
 * {@linkplain #supersededBy supersedes} that term. This is not allowed while a replica with a higher term is alive at
 * another address, because two rings then share one name.
 *
 * <p><b>Other histories.</b> A ring that was recovered or restored from a backup continues with far higher terms, which say
 * nothing about its source. Whichever of the two is running keeps the name, and the replicas of the other get no route.
 *
 * <p><b>Between leaders.</b> Stock producers fail, some without a retry, when a route lacks id 0. The address of a
 * leader that has disconnected or stepped down therefore keeps id 0 until the next leader registers. This holds only
 * while another replica is alive, and at most for the leader's own timeout after its last heartbeat as leader. Clients
 * then either fail to connect or get "not the leader", and retry in both cases.
 *
 * <p><b>Apache RocketMQ brokers</b> are treated as Apache's nameserver treats them: a master loses id 0 immediately,
 * and its epoch fences others only while it is registered.
 *
 * @param byAddress the replicas that are believed to be alive
 * @param leader the last registered leader, which may no longer be in {@code byAddress}; null if no leader is to be
 *     listed
 * @param highestTerm the highest term of any registration under id 0
 */
record BrokerGroupMembers(
        SortedMap<String, RegisteredBroker> byAddress,
        @Nullable RegisteredBroker leader,
        long highestTerm) {
    static final BrokerGroupMembers NONE = new BrokerGroupMembers(Collections.emptySortedMap(), null, 0);

    /** The distance from which two terms are of different histories, as between the nodes of a ring. */
    private static final long TERM_GAP = 100_000;

    /** Returns the members after a registration that is not {@link #isOutdated}. */
    BrokerGroupMembers admit(BrokerRegistration registration, long nowMs) {
        BrokerIdentity broker = registration.broker();
        RegisteredBroker replica = RegisteredBroker.of(registration, byAddress.get(broker.address()), nowMs);
        SortedMap<String, RegisteredBroker> next = new TreeMap<>(byAddress);
        next.values().removeIf(other -> other.broker().brokerId() == broker.brokerId());
        next.put(broker.address(), replica);
        boolean leads = replica.isLeader();
        next.values().removeIf(other -> leads && hasOtherHistory(other, registration));
        return create(next, leads ? replica : leader, leads ? Math.max(highestTerm, replica.term()) : highestTerm);
    }

    /**
     * Returns whether a newer registration is known. A claim of id 0 is compared with all leaders, and any registration
     * with the previous one of the same address.
     */
    boolean isOutdated(BrokerRegistration registration) {
        long term = registration.version().term();
        if (registration.isApacheBroker()) {
            return byAddress.values().stream()
                    .anyMatch(other ->
                            other.broker().brokerId() == registration.broker().brokerId()
                                    && !other.broker().address().equals(registration.address())
                                    && other.version().term() > term);
        }
        if ((registration.claimsLeadership() && term < highestTerm)
                || !runningOtherHistory(registration).isEmpty()) {
            return true;
        }
        RegisteredBroker present = byAddress.get(registration.address());
        return present != null && term < present.term();
    }

    /**
     * Returns the members without the state of the ring's previous incarnation, if the registration proves that it has
     * ended.
     */
    BrokerGroupMembers supersededBy(BrokerRegistration registration) {
        boolean superseded = registration.claimsLeadership()
                && registration.supersededTerm() == highestTerm
                && registration.version().term() < highestTerm
                && higherTermReplicas(registration).isEmpty();
        if (!superseded) {
            return this;
        }
        BrokerGroupMembers others =
                without(replica -> replica.broker().address().equals(registration.address()));
        return new BrokerGroupMembers(others.byAddress, null, 0);
    }

    /**
     * Returns the addresses of the live replicas of another history, if they have a leader or could elect one. A single follower
     * was merely forgotten in a restore.
     */
    List<String> runningOtherHistory(BrokerRegistration registration) {
        List<RegisteredBroker> others = byAddress.values().stream()
                .filter(replica -> hasOtherHistory(replica, registration))
                .toList();
        boolean running = others.size() > 1 || others.stream().anyMatch(RegisteredBroker::isLeader);
        return running
                ? others.stream().map(replica -> replica.broker().address()).toList()
                : List.of();
    }

    private static boolean hasOtherHistory(RegisteredBroker replica, BrokerRegistration registration) {
        long term = registration.version().term();
        return !registration.isApacheBroker()
                && !replica.broker().address().equals(registration.address())
                && term > 0
                && replica.term() > 0
                && Math.abs(term - replica.term()) >= TERM_GAP;
    }

    /** Returns the addresses of the other live replicas that have a higher term. */
    List<String> higherTermReplicas(BrokerRegistration registration) {
        return byAddress.values().stream()
                .filter(replica -> replica.term() > registration.version().term())
                .map(replica -> replica.broker().address())
                .filter(address -> !address.equals(registration.address()))
                .toList();
    }

    long bytes() {
        return byAddress.values().stream()
                .mapToLong(replica -> RegisteredBroker.heapBytes(replica.broker(), replica.node()))
                .sum();
    }

    /** Returns the members after a heartbeat, or the same members if the address is not registered. */
    BrokerGroupMembers withHeartbeat(String address, String connectionId, long nowMs) {
        RegisteredBroker present = byAddress.get(address);
        if (present == null) {
            return this;
        }
        SortedMap<String, RegisteredBroker> next = new TreeMap<>(byAddress);
        RegisteredBroker seen = present.withHeartbeat(connectionId, nowMs);
        next.put(address, seen);
        return create(next, seen.isLeader() ? seen : leader, highestTerm);
    }

    /** Returns the members without the matching replicas. */
    BrokerGroupMembers without(Predicate<RegisteredBroker> shouldRemove) {
        if (byAddress.values().stream().noneMatch(shouldRemove)) {
            return this;
        }
        SortedMap<String, RegisteredBroker> next = new TreeMap<>(byAddress);
        next.values().removeIf(shouldRemove);
        return create(next, leader, highestTerm);
    }

    /** Returns the members without the replicas, and without a departed leader, whose heartbeat timeout has expired. */
    BrokerGroupMembers expire(long nowMs) {
        BrokerGroupMembers alive = without(replica -> replica.isExpired(nowMs));
        RegisteredBroker shown = alive.leader;
        boolean keep = shown == null || !shown.isExpired(nowMs);
        return keep ? alive : new BrokerGroupMembers(alive.byAddress, null, highestTerm);
    }

    /** Returns the members under their external addresses. */
    BrokerGroupMembers fromOutside() {
        SortedMap<String, RegisteredBroker> shown = new TreeMap<>();
        byAddress.values().stream()
                .map(RegisteredBroker::fromOutside)
                .forEach(replica -> shown.put(replica.broker().address(), replica));
        return new BrokerGroupMembers(shown, leader == null ? null : leader.fromOutside(), highestTerm);
    }

    /** Returns the addresses by broker id as clients should see them. Each address appears only once. */
    SortedMap<Long, String> addressById() {
        SortedMap<Long, String> addresses = new TreeMap<>();
        for (RegisteredBroker replica : byAddress.values()) {
            addresses.put(replica.broker().brokerId(), replica.broker().address());
        }
        if (leader != null) {
            String shown = leader.broker().address();
            addresses.values().removeIf(shown::equals);
            addresses.put(BrokerIdentity.LEADER_ID, shown);
        }
        return addresses;
    }

    /**
     * Returns the address of the live follower that serves the standby and watch names, and that its leader hears. Followers that offer to be the standby are
     * preferred. The lowest id wins, so that the choice rarely changes.
     */
    Optional<String> standby() {
        List<String> followers = addressById().entrySet().stream()
                .filter(entry -> entry.getKey() != BrokerIdentity.LEADER_ID)
                .filter(entry -> leader == null || !leader.silentFollowers().contains(entry.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        Optional<String> willing = followers.stream().filter(this::mayBeStandby).findFirst();
        return willing.or(() -> followers.stream().findFirst());
    }

    private boolean mayBeStandby(String address) {
        RegisteredBroker replica = byAddress.get(address);
        return replica != null && replica.mayBeStandby();
    }

    /**
     * Returns the ring address if every live replica registers one, since a replica without one may not serve all
     * client requests. While the address is being changed, the most frequent one is returned.
     */
    Optional<String> ringAddress() {
        List<String> named = byAddress.values().stream()
                .map(replica -> replica.broker().ringAddress())
                .sorted()
                .toList();
        return named.contains("")
                ? Optional.empty()
                : named.stream().max(Comparator.comparingInt(address -> Collections.frequency(named, address)));
    }

    /** Returns whether the members are Apache RocketMQ brokers. A group never mixes both kinds. */
    boolean areApacheBrokers() {
        return byAddress.values().stream().anyMatch(RegisteredBroker::foreign);
    }

    boolean isEmpty() {
        return byAddress.isEmpty();
    }

    private static BrokerGroupMembers create(
            SortedMap<String, RegisteredBroker> next, @Nullable RegisteredBroker leader, long highestTerm) {
        boolean keep = leader != null && (leads(next, leader) || remainsListedAsLeader(next, leader));
        return new BrokerGroupMembers(Collections.unmodifiableSortedMap(next), keep ? leader : null, highestTerm);
    }

    private static boolean leads(SortedMap<String, RegisteredBroker> replicas, RegisteredBroker leader) {
        RegisteredBroker present = replicas.get(leader.broker().address());
        return present != null && present.isLeader();
    }

    /** Returns whether a former leader remains listed as the leader. */
    private static boolean remainsListedAsLeader(
            SortedMap<String, RegisteredBroker> replicas, RegisteredBroker leader) {
        String address = leader.broker().address();
        return leader.term() > 0 && replicas.keySet().stream().anyMatch(other -> !other.equals(address));
    }
}
