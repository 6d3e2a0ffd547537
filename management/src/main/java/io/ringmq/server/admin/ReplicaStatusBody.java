package io.ringmq.server.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.ringmq.remoting.body.MalformedBodyException;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.inspect.RecordJson.MayBeUnknown;
import io.ringmq.server.inspect.RecordJson.Required;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A replica's view of itself and its ring: the response to the RingMQ-specific GET_REPLICA_STATUS.
 *
 * @param ring the ring's name
 * @param nodeId the node's id in the cluster's configuration
 * @param raft the replica as a member of its Raft group
 * @param log the positions of its log
 * @param snapshot its newest snapshot, or null
 * @param node the facts that all replicas of the node share
 * @param failure why the ring has stopped on this node, or null
 * @param timings latencies and elections; null from releases without them
 * @param release its release and the ring's feature level
 * @param backup its view of the ring's backup, or null if its node has no {@code backupUrl}
 * @param archive its view of the ring's archive; null from releases without one
 * @param packs its local packs; null from releases without them
 */
@JsonPropertyOrder({
    "ring",
    "nodeId",
    "raft",
    "log",
    "snapshot",
    "node",
    "timings",
    "release",
    "backup",
    "archive",
    "packs",
    "failure"
})
public record ReplicaStatusBody(
        @Required String ring,
        @Required String nodeId,
        @Required RaftView raft,
        @Required LogView log,
        @Nullable SnapshotView snapshot,
        @Required NodeView node,
        @Nullable String failure,
        @Nullable ReplicaTimings timings,
        @Required ReplicaRelease release,
        @Nullable BackupView backup,
        @Nullable ArchiveView archive,
        @Nullable PacksView packs) {

    /** A header field beside this body, in which a node's console tells the others about its last rolling restart. */
    public static final String RESTART_FIELD = "rollingRestart";

    /** Creates a status without a view of the archive and the packs. */
    public ReplicaStatusBody(
            String ring,
            String nodeId,
            RaftView raft,
            LogView log,
            @Nullable SnapshotView snapshot,
            NodeView node,
            @Nullable String failure,
            @Nullable ReplicaTimings timings,
            ReplicaRelease release,
            @Nullable BackupView backup) {
        this(ring, nodeId, raft, log, snapshot, node, failure, timings, release, backup, null, null);
    }

    /**
     * Role and membership.
     *
     * @param self this member, host:port of its Raft server
     * @param role leader, follower, learner, candidate, transferring, failed or closed
     * @param leader the member that leads as this replica knows it, or null
     * @param members voters in force, host:port of their Raft servers
     * @param peers the leader's view of the other members; empty on other replicas
     * @param withheld why this member does not stand for election; empty if it does
     * @param otherHistories the running nodes that this member ignores because they have another history
     */
    public record RaftView(
            @Required String self,
            @Required String role,
            long term,
            @Nullable String leader,
            List<String> members,
            List<PeerView> peers,
            List<String> withheld,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<OtherHistory> otherHistories) {
        /** Creates the view of a member that knows of no other history. */
        public RaftView(
                String self,
                String role,
                long term,
                @Nullable String leader,
                List<String> members,
                List<PeerView> peers,
                List<String> withheld) {
            this(self, role, term, leader, members, peers, withheld, List.of());
        }

        public RaftView {
            members = List.copyOf(members);
            peers = List.copyOf(peers);
            withheld = List.copyOf(withheld);
            otherHistories = List.copyOf(otherHistories);
        }
    }

    /**
     * A node whose data are of another history than those of the reporting replica.
     *
     * @param address the host:port of its Raft server
     * @param reason a clause that says how the histories differ
     */
    public record OtherHistory(
            @Required String address, @Required String reason) {}

    /**
     * A member as its leader sees it.
     *
     * @param address the host:port of its Raft server
     * @param voter whether it votes; a learner does not
     * @param matchIndex the last index known to be in its log, or 0 while that is unknown
     * @param lagEntries the number of entries in the leader's log that it lacks
     * @param lagBytes the size of those entries
     * @param lastContactMs the time since the last request that it responded to was sent, or -1 if there is none
     * @param lagMs the age of the oldest entry that it lacks, or -1 if that is unknown
     */
    public record PeerView(
            @Required String address,
            boolean voter,
            long matchIndex,
            long lagEntries,
            long lagBytes,
            @MayBeUnknown long lastContactMs,
            @MayBeUnknown long lagMs) {}

    /**
     * The positions of a log. Indexes count log entries, and offsets are physical.
     *
     * @param committedIndex the last index known to be committed
     * @param appliedIndex the last index applied to the state
     * @param storedIndex the last index in the log
     * @param forcedIndex the last index that survives a power failure
     * @param startOffset the start of the log
     * @param endOffset the end of the log
     */
    public record LogView(
            long committedIndex,
            long appliedIndex,
            long storedIndex,
            long forcedIndex,
            long startOffset,
            long endOffset) {}

    /**
     * A snapshot.
     *
     * @param index last log entry that it contains
     * @param stateBytes size of its state
     * @param ageMs time since it was finished
     */
    public record SnapshotView(long index, long stateBytes, long ageMs) {}

    /**
     * The backup of the ring in an object store.
     *
     * @param directory where the current incarnation is backed up, below {@code backupUrl}; null until that is known
     * @param restorable whether the end of the backup can be restored; false on a follower, which does not know
     * @param ageMs the age of the last restore point, or -1 on a follower and if the leader has seen none
     * @param pendingBytes the size of the log that is not known to be in the backup
     * @param holes the number of places at which the backup lacks entries
     * @param problem why the backup currently fails on this node, or null
     */
    public record BackupView(
            @Nullable String directory,
            boolean restorable,
            @MayBeUnknown long ageMs,
            long pendingBytes,
            int holes,
            @Nullable String problem) {}

    /**
     * The retention by topic in a ring.
     *
     * @param bytes the size of the packs that have not expired
     * @param pendingBytes the size of the full segments that wait to be archived
     * @param problem why archiving or reading the archive currently fails on this node, or null
     * @param damage the lost packs and damaged blocks that this node has found, each with its remedy
     * @param ignoredTopics the topics with an attribute about retention that has no effect; null on a follower and if
     *     there are none
     * @param skippingTopics the topics of which an operator has given up parts; null on a follower and if there are none
     * @param copying whether this leader may still need packs of the ring from which this one was restored
     */
    public record ArchiveView(
            long bytes,
            long pendingBytes,
            @Nullable String problem,
            List<String> damage,
            @Nullable String ignoredTopics,
            @Nullable String skippingTopics,
            boolean copying) {
        public ArchiveView {
            damage = List.copyOf(damage);
        }
    }

    /**
     * The files into which a replica has moved the needed messages of deleted segments.
     *
     * @param firstPosition the physical offset from which the replica has every message that the ring keeps, in a pack or in the log
     * @param problem why it cannot write or repair a pack, or null
     */
    public record PacksView(
            long bytes, long firstPosition, @Nullable String problem) {}

    /**
     * The node of a replica.
     *
     * @param startedMs the start time of its process, in epoch milliseconds by its own clock; changes with a restart
     * @param maintenance whether an operator has put it into maintenance
     * @param freeDiskBytes the free space on its data disk, or -1 if that is unknown
     * @param scrub the result of scrubbing its logs, or null if that is unknown
     * @param refusesWrites why it refuses messages as a leader, such as a full disk, or null if it accepts them
     * @param securityWarning a warning that its settings leave it open to other machines, or null
     * @param certificateExpires the expiry of its certificate in ISO 8601, or null without a certificate
     * @param zone its availability zone, or null if that is not set
     * @param rings the rings that it hosts and that are not retired, sorted; empty from releases before 0.5.0
     */
    public record NodeView(
            long startedMs,
            boolean maintenance,
            @MayBeUnknown long freeDiskBytes,
            @Nullable ScrubView scrub,
            @Nullable String refusesWrites,
            @Nullable String securityWarning,
            @Nullable String certificateExpires,
            @Nullable String zone,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> rings) {
        /** Creates the view of a node that does not report its rings. */
        public NodeView(
                long startedMs,
                boolean maintenance,
                long freeDiskBytes,
                @Nullable ScrubView scrub,
                @Nullable String refusesWrites,
                @Nullable String securityWarning,
                @Nullable String certificateExpires,
                @Nullable String zone) {
            this(
                    startedMs,
                    maintenance,
                    freeDiskBytes,
                    scrub,
                    refusesWrites,
                    securityWarning,
                    certificateExpires,
                    zone,
                    List.of());
        }

        public NodeView {
            rings = List.copyOf(rings);
        }
    }

    /**
     * The daily scan of a node's logs for corruption. The counts are those of the pass in progress, or else of the last
     * one.
     *
     * @param endedAgoMs the time since the last pass completed, or -1 if none has since the process started
     * @param readBytes the number of bytes read
     * @param damaged the number of corrupt places found
     * @param mended the number of those that were repaired from another replica
     */
    public record ScrubView(@MayBeUnknown long endedAgoMs, long readBytes, long damaged, long mended) {}

    /**
     * Decodes the body without changing the buffer's position.
     *
     * @throws MalformedBodyException if it is not the JSON of this record
     */
    public static ReplicaStatusBody decode(ByteBuffer json) {
        return RecordJson.decodeReport(json, ReplicaStatusBody.class);
    }

    /** Encodes the body in UTF-8. */
    public byte[] encode() {
        return RecordJson.encodeReport(this);
    }
}
