package io.ringmq.broker.group;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.offset.Readership;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeFromWhere;
import io.ringmq.remoting.body.HeartbeatBodies.ConsumeType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups that have connected members, with their consumption modes and subscriptions. This state is local
 * to the node, and is rebuilt from the heartbeats that consumers send to every replica. A subscription belongs to the
 * member that reported it, and is removed with that member. Thread-safe.
 */
public final class ConsumerGroups {
    private final MemberTable members;

    ConsumerGroups(MemberTable members) {
        this.members = members;
    }

    /** Records a heartbeat that carries no subscriptions. */
    public boolean recordHeartbeat(String group, GroupMember member) {
        return members.recordHeartbeat(group, member);
    }

    /** Returns the members of a group by client id. */
    public Map<String, GroupMember> members(String group) {
        return members.members(group);
    }

    /** Returns the members of a group with their own subscriptions, in the order of joining. */
    public List<MemberTable.Membership> memberships(String group) {
        return members.memberships(group);
    }

    /**
     * Returns a group's merged profile: all its members' topics, each with the newest subscription. Returns null if no
     * member has reported one.
     */
    public @Nullable ConsumerProfile profile(String group) {
        return members.profile(group);
    }

    /**
     * Returns the profile that a pulling client has reported. The client is identified by its connection. On a new
     * connection, until its next heartbeat, it is identified by its subscription's version, which is the subscription's
     * creation time.
     *
     * @param version the subscription version in the pull
     * @return null if the client is unknown
     */
    public @Nullable ConsumerProfile profileOfClient(
            String group, ClientEndpoint endpoint, String topic, long version) {
        ConsumerProfile clientProfile = members.profile(group, endpoint);
        if (clientProfile != null) {
            return clientProfile;
        }
        for (ConsumerProfile profile : members.profiles(group)) {
            Subscription subscription = profile.subscriptions().get(topic);
            if (subscription != null && subscription.version() == version) {
                return profile;
            }
        }
        return null;
    }

    /** Returns the profile of each member of a group that has reported one. */
    public List<ConsumerProfile> profiles(String group) {
        return members.profiles(group);
    }

    /** Returns how each member of a group reads. */
    public List<Readership.Member> readers(String group) {
        return profiles(group).stream()
                .map(profile -> new Readership.Member(
                        profile.isBroadcasting(), profile.subscriptions().keySet()))
                .toList();
    }

    /** Returns the profile that a member has reported, or null. */
    public @Nullable ConsumerProfile profileOfMember(String group, String clientId) {
        GroupMember member = members.members(group).get(clientId);
        return member == null ? null : members.profile(group, member.endpoint());
    }

    /** Returns the connected groups that subscribe to a topic. */
    public Set<String> subscribing(String topic) {
        Set<String> groups = new TreeSet<>();
        profiles().forEach((group, profile) -> {
            if (profile.subscriptions().containsKey(topic)) {
                groups.add(group);
            }
        });
        return groups;
    }

    /** Returns the groups that have members. */
    public Set<String> groups() {
        return members.groups();
    }

    /** Returns a copy of the profiles of all connected groups. */
    public Map<String, ConsumerProfile> profiles() {
        Map<String, ConsumerProfile> profiles = new HashMap<>();
        for (String group : members.groups()) {
            ConsumerProfile profile = profile(group);
            if (profile != null) {
                profiles.put(group, profile);
            }
        }
        return profiles;
    }

    /** Returns the topics that a group's consumers subscribe to, or null if none is connected. */
    public @Nullable Set<String> topics(String group) {
        ConsumerProfile profile = profile(group);
        return profile == null ? null : profile.subscriptions().keySet();
    }

    /** Returns whether a group's connected consumers are in broadcasting mode. */
    public boolean isBroadcasting(String group) {
        ConsumerProfile profile = profile(group);
        return profile != null && profile.isBroadcasting();
    }

    /**
     * Returns where a group's connected consumers want to start, or null. Pull consumers are excluded, because
     * they report the default regardless of their configuration.
     */
    public @Nullable ConsumeFromWhere requestedStart(String group) {
        ConsumerProfile profile = profile(group);
        return profile != null && profile.consumeType() == ConsumeType.CONSUME_PASSIVELY && !profile.isBroadcasting()
                ? profile.consumeFromWhere()
                : null;
    }
}
