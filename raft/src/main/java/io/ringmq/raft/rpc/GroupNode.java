package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.ringmq.raft.stats.LeaderHistory;
import io.ringmq.raft.timer.ElectionTimer;
import io.ringmq.raft.timer.FailureDetector;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JRaft node that can handle entries and heartbeats without blocking, or else decline to. JRaft forces a new term and
 * vote to disk under the lock that every request takes. An event loop must not wait for that, because it also serves
 * other groups.
 */
public final class GroupNode extends NodeImpl {
    private static final Logger LOG = LoggerFactory.getLogger(GroupNode.class);

    /** A thread that does not write to disk holds the lock only for microseconds. */
    private static final int LOCK_TIMEOUT_MS = 2;

    private final LongSupplier savedTerm;
    private final LeaderHistory leaders;
    private final CommitThrottle commitThrottle;
    private final FailureDetector detector;
    private final ElectionTimer electionTimer;
    private volatile @Nullable Configuration lastKnownMembers;

    /**
     * Creates a node.
     *
     * @param savedTerm supplies the term on disk; any thread may call it
     */
    public GroupNode(
            String group,
            PeerId self,
            LongSupplier savedTerm,
            LeaderHistory leaders,
            FailureDetector detector,
            LongSupplier nanoClock) {
        super(group, self);
        this.savedTerm = savedTerm;
        this.leaders = leaders;
        this.detector = detector;
        commitThrottle = new CommitThrottle(nanoClock);
        electionTimer = new ElectionTimer(detector, savedTerm);
    }

    @Override
    public boolean init(NodeOptions options) {
        return electionTimer.provideTo(() -> super.init(options));
    }

    /** Returns an election timeout as recent pauses have raised it. */
    public int timeoutMs(int configuredMs) {
        return detector.timeoutMs(configuredMs);
    }

    /** Returns the election timeout that an eligible follower may still be waiting for. */
    public int followersTimeoutMs() {
        return detector.followersTimeoutMs(savedTerm.getAsLong());
    }

    FailureDetector detector() {
        return detector;
    }

    /** Returns whether the leader of this node's term is known to be dead. */
    boolean isLeaderDead() {
        return detector.isLeaderDead(savedTerm.getAsLong());
    }

    /** Handles the response to a heartbeat, without blocking. The pauses of a learner say nothing about elections. */
    void onResponse(Endpoint peer, long term) {
        Configuration members = membersWithoutBlocking();
        if (members != null && members.contains(new PeerId(peer, 0))) {
            detector.onResponse(peer.toString(), term);
        }
    }

    private @Nullable Configuration membersWithoutBlocking() {
        if (readLock.tryLock()) {
            try {
                lastKnownMembers = getCurrentConf();
            } finally {
                readLock.unlock();
            }
        }
        return lastKnownMembers;
    }

    /** Handles a refused connection to a peer, without blocking. */
    void onRefused(Endpoint peer) {
        if (detector.onRefused(peer.toString()) && isLeaderDead()) {
            LOG.info("Group {}: the port of its leader {} is closed; electing another", getGroupId(), peer);
            leaders.leaderDied(savedTerm.getAsLong());
            Configuration members = membersWithoutBlocking();
            if (members != null) {
                detector.setVoters(
                        members.listPeers().stream().map(PeerId::toString).toList());
            }
            electionTimer.onLeaderDead();
        }
    }

    /**
     * Handles a leader's request unless that would block on the disk.
     *
     * @param term the leader's term; a new term must be saved first
     * @return false if the request was not handled
     */
    boolean tryHandleWithoutBlocking(long term, Runnable handling) {
        if (term > savedTerm.getAsLong() || !tryLockBriefly()) {
            return false;
        }
        try {
            // Terms only increase, so now that the lock is held, this request cannot require saving a term.
            handling.run();
            return true;
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
        leaders.recordContact(request.getTerm(), request.getCommittedIndex());
        detector.onRequest(request.getServerId(), request.getTerm());
        return super.handleAppendEntriesRequest(commitThrottle.throttle(request), done);
    }

    @Override
    public Message handleRequestVoteRequest(RequestVoteRequest request) {
        Message response = super.handleRequestVoteRequest(request);
        if (response instanceof RequestVoteResponse vote && !vote.getGranted() && vote.getTerm() == request.getTerm()) {
            electionTimer.onRival(request.getServerId(), request.getTerm());
        }
        return response;
    }

    @Override
    public Message handleTimeoutNowRequest(TimeoutNowRequest request, RpcRequestClosure done) {
        leaders.transferring(request.getTerm());
        return super.handleTimeoutNowRequest(request, done);
    }

    @Override
    public void handleReadIndexRequest(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
        LeadershipCheck check = new LeadershipCheck(done);
        check.runAsCurrent(() -> super.handleReadIndexRequest(request, check));
    }

    private boolean tryLockBriefly() {
        try {
            return writeLock.tryLock(LOCK_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
