package io.ringmq.broker.admin;

import io.ringmq.broker.access.LocalAddresses;
import io.ringmq.broker.archive.ArchiveFeature;
import io.ringmq.broker.backup.BackupFeature;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.cluster.RingLeader;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.verify.GetDigestHandler;
import io.ringmq.broker.verify.StartVerifyHandler;
import io.ringmq.broker.verify.Verification;
import io.ringmq.raft.RaftGroup;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.remoting.header.BrokerHeaders.RestartNodeHeader;
import io.ringmq.remoting.header.BrokerHeaders.SetMaintenanceHeader;
import io.ringmq.remoting.header.BrokerHeaders.SnapshotTakenHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves the requests of {@code ringmq admin}, which must be signed. */
public final class OperatorFeature implements Feature {
    private static final List<Integer> CODES = List.of(
            RequestCode.GET_REPLICA_STATUS,
            RequestCode.TRANSFER_LEADER,
            RequestCode.CHANGE_MEMBERS,
            RequestCode.TAKE_SNAPSHOT,
            RequestCode.SET_MAINTENANCE,
            RequestCode.RAISE_FEATURE_LEVEL,
            RequestCode.RESTART_NODE,
            RequestCode.START_VERIFY,
            RequestCode.GET_DIGEST);

    /** A delay that lets the response be sent before the port closes. */
    private static final long RESTART_DELAY_MS = 200;

    private final RingIdentity identity;
    private final RaftGroup group;
    private final Proposals proposals;
    private final Verification verification;
    private final RingLeader leader;
    private final RingRuntime runtime;
    private final @Nullable AdminAccess access;
    private final BackupFeature backup;
    private final ArchiveFeature archive;
    private final RetentionFeature retention;
    private final RingServices ring;

    /**
     * Creates the feature.
     *
     * @param access null if the ring accepts no admin requests
     */
    public OperatorFeature(
            RingServices ring,
            Verification verification,
            RingLeader leader,
            @Nullable AdminAccess access,
            BackupFeature backup,
            ArchiveFeature archive,
            RetentionFeature retention) {
        this.retention = retention;
        this.ring = ring;
        this.archive = archive;
        this.backup = backup;
        identity = ring.identity();
        group = ring.group();
        proposals = ring.proposals();
        this.verification = verification;
        this.leader = leader;
        runtime = ring.runtime();
        this.access = access;
    }

    @Override
    public void register(FeatureHandlers table) {
        if (access == null) {
            CODES.forEach(code -> table.disabled(code, AdminGuard.disabled()));
        } else {
            register(table, access);
        }
    }

    private void register(FeatureHandlers table, AdminAccess admin) {
        AdminGuard guard = new AdminGuard(
                admin.key(),
                new LocalAddresses(identity, group.self()),
                admin.node().startedAt().toEpochMilli(),
                runtime.clock());
        AdminForwarder forwarder = new AdminForwarder(
                leader,
                runtime.peers(),
                runtime.timer(),
                (address, request) -> admin.key()
                        .signFor(
                                address,
                                request,
                                runtime.clock().millis(),
                                runtime.random().nextLong()));
        table.on(
                RequestCode.GET_REPLICA_STATUS,
                new ReplicaStatusHandler(ring, admin, backup, archive, retention),
                guard::guarding);
        table.on(RequestCode.TRANSFER_LEADER, new TransferLeaderHandler(group, forwarder), guard::guarding);
        table.on(RequestCode.CHANGE_MEMBERS, new ChangeMembersHandler(group, forwarder), guard::guarding);
        table.on(
                RequestCode.RAISE_FEATURE_LEVEL,
                new RaiseLevelHandler(proposals, group.membership().introductions(), runtime.executor()),
                guard::guarding);
        table.on(RequestCode.TAKE_SNAPSHOT, this::takeSnapshot, guard::guarding);
        table.on(
                RequestCode.SET_MAINTENANCE,
                (request, responder) -> setMaintenance(admin.node(), request, responder),
                guard::guarding);
        table.on(
                RequestCode.RESTART_NODE,
                (request, responder) -> restart(admin.node(), request, responder),
                guard::guarding);
        table.on(RequestCode.START_VERIFY, new StartVerifyHandler(proposals, group.log()), guard::guarding);
        table.on(RequestCode.GET_DIGEST, new GetDigestHandler(verification, runtime.timer()), guard::guarding);
    }

    /**
     * SET_MAINTENANCE (9105): puts the node into or out of maintenance in all its rings, and responds when that is
     * durable. The status shows when the last leadership has been transferred. Blocks on the disk.
     */
    private static void setMaintenance(AdminNode node, Command request, Responder responder) {
        try {
            node.setMaintenance(SetMaintenanceHeader.parse(request).on());
        } catch (IOException e) {
            throw new CommandException(
                    ResponseCode.SYSTEM_ERROR,
                    "the maintenance state could not be persisted, nothing has changed: " + e,
                    e);
        }
        responder.reply(request.reply(ResponseCode.SUCCESS, null));
    }

    /** RESTART_NODE (9155): ends the process, provided that a supervisor will restart it. */
    private void restart(AdminNode node, Command request, Responder responder) {
        boolean dryRun = RestartNodeHeader.parse(request).dryRun();
        Runnable restart = node.restart();
        if (restart == null) {
            throw new CommandException(
                    ResponseCode.ILLEGAL_OPERATION,
                    "nothing would start this node again; if something does, set supervised=true");
        }
        responder.reply(request.reply(ResponseCode.SUCCESS, null));
        if (!dryRun) {
            var _ = runtime.timer().after(RESTART_DELAY_MS, restart);
        }
    }

    /** TAKE_SNAPSHOT (9104): takes a snapshot on this replica, and responds when it is durable. Never blocks. */
    private void takeSnapshot(Command request, Responder responder) {
        long startMs = runtime.uptimeMs().getAsLong();
        group.snapshots()
                .take()
                .whenComplete((index, failure) -> responder.reply(snapshotTaken(request, startMs, failure)));
    }

    private Command snapshotTaken(Command request, long startMs, @Nullable Throwable failure) {
        if (failure != null) {
            return request.reply(ResponseCode.SYSTEM_ERROR, String.valueOf(failure.getMessage()));
        }
        Manifest newest = group.snapshots().newest();
        if (newest == null) {
            return request.reply(ResponseCode.SYSTEM_ERROR, "the new snapshot failed verification; see the node's log");
        }
        return request.reply(ResponseCode.SUCCESS, null)
                .withHeader(new SnapshotTakenHeader(
                        newest.index(), newest.stateBytes(), runtime.uptimeMs().getAsLong() - startMs));
    }
}
