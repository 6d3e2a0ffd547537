package io.ringmq.raft;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import io.ringmq.raft.install.CopySource;
import io.ringmq.raft.install.SnapshotInstaller;
import io.ringmq.raft.rpc.CopyEndpoint;
import io.ringmq.raft.rpc.RaftTransport;
import io.ringmq.raft.stats.OldDataPacer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A group's endpoint for copying its state to other replicas and for installing a copy from its leader. */
final class GroupCopies implements CopyEndpoint, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupCopies.class);

    private final NodeImpl node;
    private final LongSupplier term;
    private final CopySource source;
    private final SnapshotInstaller installer;
    private final RaftTransport transport;
    private final OldDataPacer pacer;

    GroupCopies(
            NodeImpl node,
            LongSupplier term,
            CopySource source,
            SnapshotInstaller installer,
            RaftTransport transport,
            OldDataPacer pacer) {
        this.pacer = pacer;
        this.node = node;
        this.term = term;
        this.source = source;
        this.installer = installer;
        this.transport = transport;
    }

    /** Starts serving the other replicas. */
    void serve() {
        transport.serveCopies(node.getGroupId(), this);
    }

    @Override
    public void install(InstallSnapshotRequest request, RpcRequestClosure done) {
        var leader = node.getLeaderId();
        if (request.getTerm() != term.getAsLong()
                || leader == null
                || !leader.toString().equals(request.getServerId())
                || !node.getServerId().toString().equals(request.getPeerId())) {
            LOG.info(
                    "Group {}: {} claims to lead in term {}, but here {} leads in term {}",
                    node.getGroupId(),
                    request.getServerId(),
                    request.getTerm(),
                    leader,
                    term.getAsLong());
            done.run(new Status(RaftError.EPERM, "%s is not the leader here", request.getServerId()));
            return;
        }
        installer.install(request, done);
    }

    @Override
    public GetFileResponse read(GetFileRequest request) {
        GetFileResponse part = source.read(request);
        // Repairs have no session, and readers wait for them.
        return request.getReaderId() == 0
                ? part
                : part.toBuilder()
                        .setReadSize(pacer.replicaDelayMs(
                                request.getReaderId(), part.getData().size()))
                        .build();
    }

    /** Returns whether another replica is copying from this one. */
    boolean isServingCopy() {
        return source.isActive();
    }

    /** Aborts stalled copies. It is called periodically. */
    void expire() {
        source.expire();
    }

    @Override
    public void close() {
        transport.endCopies(node.getGroupId(), this);
        installer.close();
        source.close();
    }
}
