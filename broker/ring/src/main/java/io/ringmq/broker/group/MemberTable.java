package io.ringmq.broker.group;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps groups to their members and the profiles that these have reported. It has no clock; times are passed in as
 * parameters.
 *
 * <p>A client that reconnects under its old id replaces its former connection, and a late close of that connection has
 * no effect. The same id under another user is a separate member, and does not affect the first. Thread-safe; a pull's
 * lookup by a known connection takes no lock.
 */
public final class MemberTable {
    /** The heap size of a member that is the only one of its group and its connection. */
    private static final int SLOT_BYTES = 700;

    private final MemberBudget budget;
    private final int maxMembersPerGroup;
    private final Map<String, Group> groups = new ConcurrentHashMap<>();
    private final Map<ClientEndpoint, ConnectionSlots> byConnection = new ConcurrentHashMap<>();
    private final Map<String, Set<Slot>> byClientId = new HashMap<>();

    private record Name(@Nullable String user, String clientId) {
        static Name of(GroupMember member) {
            return new Name(member.user(), member.clientId());
        }
    }

    /**
     * A member with what it has reported.
     *
     * @param formerAddress the member's previous connection, if that was still open when the present one took its place
     */
    public record Membership(
            GroupMember member,
            @Nullable ConsumerProfile profile,
            long joinedMs,
            @Nullable String formerAddress) {}

    /** One member's slot in one group. */
    private static final class Slot {
        final String group;
        final long joinedMs;
        GroupMember member;

        @Nullable
        String formerAddress;

        volatile @Nullable ConsumerProfile profile;

        Slot(String group, GroupMember member) {
            this.group = group;
            this.member = member;
            joinedMs = member.lastSeenMs();
        }

        long bytes(@Nullable ConsumerProfile reported) {
            return SLOT_BYTES
                    + 2L * (group.length() + member.clientId().length())
                    + (reported == null ? 0 : reported.heapBytes());
        }
    }

    /** A group's slots in the order of joining, and views of them that are cached until the next change. */
    private static final class Group {
        final Map<Name, Slot> slots = new LinkedHashMap<>(2);

        @Nullable
        Map<String, GroupMember> byClientId;

        @Nullable
        ConsumerProfile profile;
    }

    /** The slots of one connection. */
    private static final class ConnectionSlots {
        final Set<Slot> slots = new HashSet<>(2);
        final Map<String, Slot> lastSeenByGroup = new ConcurrentHashMap<>(2);
    }

    /** Creates a table. Beyond either limit new members are refused, and existing members stay. */
    public MemberTable(MemberBudget budget, int maxMembersPerGroup) {
        this.budget = budget;
        this.maxMembersPerGroup = maxMembersPerGroup;
    }

    /** Records a heartbeat without a profile; see {@link #recordHeartbeat(String, Member, ConsumerProfile)}. */
    public boolean recordHeartbeat(String group, GroupMember member) {
        return recordHeartbeat(group, member, null);
    }

    /**
     * Records a heartbeat.
     *
     * @param reported the member's profile, or null if it is unchanged
     * @return whether the group must rebalance, because the client is new, has a new connection or has different topics
     * @throws RefusedException if a limit is reached; an existing member then stays, with its previous profile
     */
    synchronized boolean recordHeartbeat(String groupName, GroupMember member, @Nullable ConsumerProfile reported) {
        Group group = groups.get(groupName);
        Slot slot = group == null ? null : group.slots.get(Name.of(member));
        if (group == null || slot == null) {
            join(groupName, member, reported);
            return true;
        }
        boolean moved = !slot.member.endpoint().equals(member.endpoint());
        if (moved) {
            slot.formerAddress =
                    slot.member.endpoint().isOpen() ? slot.member.endpoint().hostAndPort() : null;
            unlink(slot);
            budget.count(member, slot.bytes(slot.profile));
        }
        slot.member = member;
        link(slot);
        group.byClientId = null;
        if (reported == null || reported.equals(slot.profile)) {
            return moved;
        }
        budget.charge(member, slot.bytes(reported) - slot.bytes(slot.profile));
        boolean sameTopics = ConsumerProfile.haveSameTopics(slot.profile, reported);
        slot.profile = reported;
        group.profile = null;
        return moved || !sameTopics;
    }

    private void join(String groupName, GroupMember member, @Nullable ConsumerProfile reported) {
        Group group = groups.getOrDefault(groupName, new Group());
        if (group.slots.size() >= maxMembersPerGroup) {
            throw new RefusedException(
                    Reason.BUSY,
                    maxMembersPerGroup + " clients are connected in group " + groupName
                            + ", no more are taken: close idle clients");
        }
        Slot slot = new Slot(groupName, member);
        budget.charge(member, slot.bytes(reported));
        slot.profile = reported;
        group.slots.put(Name.of(member), slot);
        group.byClientId = null;
        group.profile = null;
        groups.put(groupName, group);
        byClientId
                .computeIfAbsent(member.clientId(), any -> new LinkedHashSet<>(2))
                .add(slot);
        link(slot);
    }

    private void link(Slot slot) {
        ConnectionSlots link = byConnection.computeIfAbsent(slot.member.endpoint(), any -> new ConnectionSlots());
        link.slots.add(slot);
        link.lastSeenByGroup.put(slot.group, slot);
    }

    private void unlink(Slot slot) {
        budget.count(slot.member, -slot.bytes(slot.profile));
        byConnection.computeIfPresent(slot.member.endpoint(), (endpoint, link) -> {
            link.slots.remove(slot);
            link.lastSeenByGroup.remove(slot.group, slot);
            return link.slots.isEmpty() ? null : link;
        });
    }

    /** Removes a client that unregisters over the given connection. Returns whether it was a member. */
    public synchronized boolean leave(String group, String clientId, ClientEndpoint endpoint) {
        return !remove(
                        slots(endpoint),
                        slot -> slot.group.equals(group)
                                && slot.member.clientId().equals(clientId))
                .isEmpty();
    }

    /** Removes every member on the connection. Returns the groups that lost a member. */
    public synchronized Set<String> removeByConnection(ClientEndpoint endpoint) {
        return remove(slots(endpoint), slot -> true);
    }

    /**
     * Confirms that a connection belongs to this client. Its slots under that name are refreshed, and its other slots
     * are removed.
     */
    synchronized void confirm(GroupMember client) {
        remove(slots(client.endpoint()), slot -> !Name.of(slot.member).equals(Name.of(client)));
        List.copyOf(slots(client.endpoint())).forEach(slot -> recordHeartbeat(slot.group, client));
    }

    /** Removes every member last seen before the given time. Returns the groups that lost a member. */
    public synchronized Set<String> expire(long seenBeforeMs) {
        Set<String> changed = new HashSet<>();
        byConnection
                .values()
                .forEach(link -> changed.addAll(remove(link.slots, slot -> slot.member.lastSeenMs() < seenBeforeMs)));
        return changed;
    }

    private Collection<Slot> slots(ClientEndpoint endpoint) {
        ConnectionSlots link = byConnection.get(endpoint);
        return link == null ? List.of() : link.slots;
    }

    private Set<String> remove(Collection<Slot> slots, Predicate<Slot> toRemove) {
        Set<String> changed = new HashSet<>();
        for (Slot slot : slots.stream().filter(toRemove).toList()) {
            unlink(slot);
            byClientId.computeIfPresent(slot.member.clientId(), (clientId, others) -> {
                others.remove(slot);
                return others.isEmpty() ? null : others;
            });
            groups.computeIfPresent(slot.group, (name, group) -> {
                group.slots.remove(Name.of(slot.member));
                group.byClientId = null;
                group.profile = null;
                return group.slots.isEmpty() ? null : group;
            });
            changed.add(slot.group);
        }
        return changed;
    }

    /** Returns an immutable map of a group's members by client id. If several share an id, it has the first. */
    public synchronized Map<String, GroupMember> members(String groupName) {
        Group group = groups.get(groupName);
        if (group == null) {
            return Map.of();
        }
        if (group.byClientId == null) {
            Map<String, GroupMember> members = new HashMap<>();
            group.slots.values().forEach(slot -> members.putIfAbsent(slot.member.clientId(), slot.member));
            group.byClientId = Map.copyOf(members);
        }
        return group.byClientId;
    }

    /** Returns every member of a group, in the order of joining. */
    public synchronized List<GroupMember> all(String groupName) {
        Group group = groups.get(groupName);
        return group == null
                ? List.of()
                : group.slots.values().stream().map(slot -> slot.member).toList();
    }

    /** Returns the connected clients with this id in any group, in the order of joining. */
    List<GroupMember> withClientId(String clientId) {
        return withClientId(clientId, group -> true);
    }

    /** Returns the connected clients with this id in some groups, in the order of joining. */
    synchronized List<GroupMember> withClientId(String clientId, Predicate<String> inGroup) {
        return byClientId.getOrDefault(clientId, Set.of()).stream()
                .filter(slot -> inGroup.test(slot.group))
                .map(slot -> slot.member)
                .filter(member -> member.endpoint().isOpen())
                .toList();
    }

    /** Returns the merged profile of a group's members, or null if none has reported one. */
    synchronized @Nullable ConsumerProfile profile(String groupName) {
        Group group = groups.get(groupName);
        if (group != null && group.profile == null) {
            group.profile = ConsumerProfile.merged(profiles(groupName));
        }
        return group == null ? null : group.profile;
    }

    /** Returns the profile of each member of a group. */
    synchronized List<ConsumerProfile> profiles(String groupName) {
        Group group = groups.get(groupName);
        return group == null
                ? List.of()
                : group.slots.values().stream()
                        .map(slot -> slot.profile)
                        .filter(Objects::nonNull)
                        .toList();
    }

    /** Returns the profile that the client on a connection has reported for a group, or null if there is none. */
    @Nullable
    ConsumerProfile profile(String group, ClientEndpoint endpoint) {
        ConnectionSlots link = byConnection.get(endpoint);
        Slot slot = link == null ? null : link.lastSeenByGroup.get(group);
        return slot == null ? null : slot.profile;
    }

    /** Returns whether a client is a member over this particular connection. */
    synchronized boolean has(String groupName, GroupMember member) {
        Group group = groups.get(groupName);
        Slot slot = group == null ? null : group.slots.get(Name.of(member));
        return slot != null && slot.member.endpoint().equals(member.endpoint());
    }

    /** Returns the members on a connection, each with its group. */
    synchronized List<Map.Entry<String, GroupMember>> membershipsOf(ClientEndpoint endpoint) {
        return slots(endpoint).stream()
                .map(slot -> Map.entry(slot.group, slot.member))
                .toList();
    }

    /** Returns the members of a group, in the order of joining. */
    synchronized List<Membership> memberships(String groupName) {
        Group group = groups.get(groupName);
        return group == null
                ? List.of()
                : group.slots.values().stream()
                        .map(slot -> new Membership(slot.member, slot.profile, slot.joinedMs, slot.formerAddress))
                        .toList();
    }

    /** Returns the client id of each connection, by its address. */
    public synchronized Map<InetSocketAddress, String> idsByAddress() {
        Map<InetSocketAddress, String> ids = new HashMap<>();
        byConnection.forEach((endpoint, link) ->
                link.slots.stream().findAny().ifPresent(slot -> ids.put(endpoint.address(), slot.member.clientId())));
        return ids;
    }

    boolean hasMembers(String group) {
        return groups.containsKey(group);
    }

    /** Returns whether the connection has any member. */
    boolean hasConnection(ClientEndpoint endpoint) {
        return byConnection.containsKey(endpoint);
    }

    boolean isEmpty() {
        return groups.isEmpty();
    }

    /** The groups that have members. */
    public Set<String> groups() {
        return Set.copyOf(groups.keySet());
    }
}
