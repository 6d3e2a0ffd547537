package io.ringmq.broker.pull;

import io.ringmq.broker.feature.BrokerIds;
import io.ringmq.broker.feature.RingIdentity;
import io.ringmq.broker.pull.Pulled.Verdict;
import io.ringmq.broker.state.TopicQueue;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.RaftPeer;
import java.util.List;

/**
 * Which replica a consumer should pull from next. If its zone is known, that is a replica of the zone, or else the leader. Any other
 * stays with the leader unless it reads far behind the end of the log: old messages come from disk, and a follower can spare that better.
 */
public final class ReplicaHint {
    private final RaftGroup group;
    private final ZoneReplicas replicas;
    private final long farBehindBytes;
    private final long ownId;

    ReplicaHint(RaftGroup group, ZoneReplicas replicas, long farBehindBytes) {
        this.group = group;
        this.replicas = replicas;
        this.farBehindBytes = farBehindBytes;
        ownId = BrokerIds.of(group.self());
    }

    /** For a consumer whose zone is known. */
    long suggestedBrokerId(String zone, TopicQueue queue, Pulled pulled) {
        boolean isHere = zone.equals(replicas.zones().own());
        if (!group.isLeader()) {
            boolean stays = isHere && replicas.serves() && pulled.verdict() != Verdict.ASK_LEADER;
            return stays ? ownId : leaderId();
        }
        List<RaftPeer> near = replicas.readyIn(zone);
        // A reset ends where it was told: a follower would tell it once more.
        if (!isHere && !near.isEmpty() && pulled.verdict() != Verdict.MOVED) {
            return BrokerIds.of(near.get(Math.floorMod(queue.topic().hashCode() + queue.queueId(), near.size())));
        }
        return leaderId();
    }

    /**
     * In an old route id 0 is the former leader, and the new one has its own id. A client with a new route does not find that id, and
     * takes id 0.
     */
    private long leaderId() {
        RaftPeer leader = replicas.hasNewLeader() ? group.leader() : null;
        return leader == null ? RingIdentity.LEADER_ID : BrokerIds.of(leader);
    }

    /** Whether a suggestion names this replica by its own id. */
    boolean isOwn(long brokerId) {
        return brokerId == ownId;
    }

    /** For any other. */
    long suggestedBrokerId(Found found) {
        boolean moreToCome = found.status() == Found.Status.FOUND || found.status() == Found.Status.NO_MATCH;
        if (!moreToCome) {
            return RingIdentity.LEADER_ID;
        }
        long behindBytes = group.log().endOffset() - found.scannedTo();
        if (behindBytes <= farBehindBytes) {
            return RingIdentity.LEADER_ID;
        }
        return group.isLeader() ? nextFollowerId() : ownId;
    }

    /** The voter after this one: leaders spread over the nodes send their readers to different ones. */
    private long nextFollowerId() {
        List<RaftPeer> voters = group.membership().voters();
        int next = (voters.indexOf(group.self()) + 1) % Math.max(1, voters.size());
        return voters.size() < 2 ? RingIdentity.LEADER_ID : BrokerIds.of(voters.get(next));
    }
}
