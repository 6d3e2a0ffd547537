package io.ringmq.raft.rpc;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.google.protobuf.Message;
import io.ringmq.raft.stats.LeaderHistory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * JRaft's node, with a way to handle entries and heartbeats at once or not at all. JRaft forces a new term and vote to the disk
 * under the lock that every request takes, and an event loop must not wait for that: it serves the other groups, too.
 */
public final class GroupNode extends NodeImpl {

    /** Whoever does not write to the disk holds the lock for microseconds. */
    private static final int LOCK_PATIENCE_MS = 2;

    private final LongSupplier savedTerm;
    private final LeaderHistory leaders;
    private final CommitPace commits;

    /** @param savedTerm the term on the disk; any thread may ask */
    public GroupNode(String group, PeerId self, LongSupplier savedTerm, LeaderHistory leaders, LongSupplier nanoClock) {
        super(group, self);
        this.savedTerm = savedTerm;
        this.leaders = leaders;
        commits = new CommitPace(nanoClock);
    }

    /**
     * Handles a request of a leader unless that has to wait for the disk.
     *
     * @param term the leader's; a new one has to be saved first
     * @return false if nothing was done
     */
    boolean handlePromptly(long term, Runnable handling) {
        if (term > savedTerm.getAsLong() || !lockPromptly()) {
            return false;
        }
        try {
            // Terms only rise, so none has to be saved for this request now that the lock is ours.
            handling.run();
            return true;
        } finally {
            writeLock.unlock();
        }
    }

    @Override
    public Message handleAppendEntriesRequest(AppendEntriesRequest request, RpcRequestClosure done) {
        leaders.heard(request.getTerm(), request.getCommittedIndex());
        return super.handleAppendEntriesRequest(commits.paced(request), done);
    }

    @Override
    public Message handleTimeoutNowRequest(TimeoutNowRequest request, RpcRequestClosure done) {
        leaders.transferring(request.getTerm());
        return super.handleTimeoutNowRequest(request, done);
    }

    @Override
    public void handleReadIndexRequest(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
        LeaderQuestion question = new LeaderQuestion(done);
        question.ask(() -> super.handleReadIndexRequest(request, question));
    }

    private boolean lockPromptly() {
        try {
            return writeLock.tryLock(LOCK_PATIENCE_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
