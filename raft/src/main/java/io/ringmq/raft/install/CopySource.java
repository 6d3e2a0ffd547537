package io.ringmq.raft.install;

import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ringmq.raft.rpc.CopyEndpoint.CopyRefusedException;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotException;
import io.ringmq.raft.snapshot.SnapshotFiles;
import io.ringmq.store.commitlog.ChainPoint;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.commitlog.CopiedFrames;
import io.ringmq.store.commitlog.CorruptLogException;
import io.ringmq.store.commitlog.OffsetRemovedException;
import io.ringmq.store.commitlog.SegmentLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves this replica's log and state to replicas that copy them. While a session is open, neither its snapshot nor the
 * log that it still has to read is deleted, unless it releases that log. A session that is idle for {@value #IDLE_SECONDS} s expires. Thread-safe.
 */
public final class CopySource implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CopySource.class);
    static final int IDLE_SECONDS = 60;
    private static final int MAX_SESSIONS = 8;

    /** This leaves space in a frame for the largest entry and the message around it. */
    private static final int MAX_PART_BYTES = 4 << 20;

    private final String group;
    private final CommitLog log;
    private final SnapshotFiles files;
    private final Runnable takeSnapshot;
    private final PeerRepair repair;
    private final LongSupplier nanoClock;
    private final Map<Long, Session> sessions = new HashMap<>();
    private long lastSession;

    /**
     * Creates the source for one group.
     *
     * @param takeSnapshot starts a snapshot if there is none to serve
     * @param repair repairs log damage that is found while serving a copy
     */
    public CopySource(
            String group,
            CommitLog log,
            SnapshotFiles files,
            Runnable takeSnapshot,
            PeerRepair repair,
            LongSupplier nanoClock) {
        this.group = group;
        this.log = log;
        this.files = files;
        this.takeSnapshot = takeSnapshot;
        this.repair = repair;
        this.nanoClock = nanoClock;
        // Start from the clock, so that a session of an earlier run of this process is not mistaken for a current one.
        this.lastSession = nanoClock.getAsLong();
    }

    private static final class Session {
        private final Manifest manifest;
        private SegmentLease lease;
        private long lastUsedNanos;

        Session(Manifest manifest, SegmentLease lease, long nowNanos) {
            this.manifest = manifest;
            this.lease = lease;
            this.lastUsedNanos = nowNanos;
        }
    }

    /**
     * Serves a request; see {@link CopyOffer}.
     *
     * @throws CopyRefusedException if the request cannot be served
     */
    public GetFileResponse read(GetFileRequest request) {
        String resource = request.getFilename().substring(group.length() + 1);
        try {
            if (resource.equals(CopyOffer.OPEN)) {
                return response(true, open().encode());
            }
            if (resource.equals(CopyOffer.ENTRIES)) {
                return response(false, UnsafeByteOperations.unsafeWrap(entries(request)));
            }
            Session session = session(request.getReaderId());
            if (resource.startsWith(CopyOffer.STATE)) {
                return state(session, resource.substring(CopyOffer.STATE.length()), request);
            }
            if (resource.startsWith(CopyOffer.DAMAGED_PACK)) {
                return verifyPack(session, resource.substring(CopyOffer.DAMAGED_PACK.length()));
            }
            return switch (resource) {
                case CopyOffer.LOG -> log(session, request);
                case CopyOffer.DAMAGED -> handleDamage(session);
                case CopyOffer.RELEASE -> releaseLog(session);
                case CopyOffer.CLOSE -> close(request.getReaderId());
                default -> throw new CopyRefusedException("'" + resource + "' is nothing that can be copied");
            };
        } catch (IOException | SnapshotException e) {
            LOG.warn("Group {}: a part of a copy cannot be read", group, e);
            throw new CopyRefusedException("it cannot be read: " + e.getMessage());
        }
    }

    private static GetFileResponse response(boolean eof, ByteString data) {
        return GetFileResponse.newBuilder().setEof(eof).setData(data).build();
    }

    private synchronized CopyOffer open() throws IOException {
        if (sessions.size() >= MAX_SESSIONS) {
            throw new CopyRefusedException(MAX_SESSIONS + " copies are already in progress, try again later");
        }
        // Read the start first. A later snapshot has the packs of everything before it.
        ChainPoint start = log.start();
        Manifest manifest = files.lease();
        if (manifest == null) {
            takeSnapshot.run();
            throw new CopyRefusedException("there is no snapshot yet; one is being taken, try again");
        }
        SegmentLease lease;
        try {
            lease = log.lease(start.endOffset());
        } catch (OffsetRemovedException e) {
            files.release(manifest);
            throw new CopyRefusedException("the log has just been cut at its start, try again");
        }
        lastSession++;
        sessions.put(lastSession, new Session(manifest, lease, nanoClock.getAsLong()));
        LOG.info("Group {}: a replica copies the snapshot at index {}", group, manifest.index());
        return new CopyOffer(lastSession, start, manifest);
    }

    private synchronized Session session(long number) {
        Session session = sessions.get(number);
        if (session == null) {
            throw new CopyRefusedException("session " + number + " is not open, begin again");
        }
        session.lastUsedNanos = nanoClock.getAsLong();
        return session;
    }

    private static int count(GetFileRequest request) {
        if (request.getCount() < 1) {
            throw new CopyRefusedException("a part of " + request.getCount() + " bytes");
        }
        return (int) Math.min(request.getCount(), MAX_PART_BYTES);
    }

    private GetFileResponse log(Session session, GetFileRequest request) {
        long from = request.getOffset();
        long to = session.manifest.index();
        if (from < 1 || from > to) {
            throw new CopyRefusedException("entry " + from + " is not among those up to " + to);
        }
        try {
            ByteBuffer frames = frames(request, to);
            advanceLease(session, CopiedFrames.offset(frames));
            return response(false, UnsafeByteOperations.unsafeWrap(frames));
        } catch (OffsetRemovedException e) {
            throw new CopyRefusedException(String.valueOf(e.getMessage()));
        }
    }

    private ByteBuffer frames(GetFileRequest request, long to) {
        try {
            return repair.readWithRepair(log, () -> log.frames(request.getOffset(), to, count(request)));
        } catch (IllegalArgumentException | OffsetRemovedException e) {
            throw new CopyRefusedException(String.valueOf(e.getMessage()));
        } catch (CorruptLogException e) {
            LOG.warn("Group {}: the data that another replica is copying is damaged on this node", group, e);
            throw new CopyRefusedException(
                    "it is damaged here, and could not be repaired from another replica; try again");
        }
    }

    /**
     * Serves frames to a replica that is repairing its log. Local damage is not repaired here, because two replicas
     * could wait for each other.
     */
    private ByteBuffer entries(GetFileRequest request) {
        try {
            return log.frames(request.getOffset(), log.lastIndex(), count(request));
        } catch (IllegalArgumentException | OffsetRemovedException e) {
            throw new CopyRefusedException(String.valueOf(e.getMessage()));
        } catch (CorruptLogException e) {
            LOG.warn("Group {}: another replica requested an entry that is damaged here", group, e);
            throw new CopyRefusedException("it is damaged here, too");
        }
    }

    /** Moves the session's lease forward. A request for a part implies that all earlier parts were received. */
    private synchronized void advanceLease(Session session, long offset) {
        if (offset > session.lease.fromOffset()) {
            SegmentLease before = session.lease;
            session.lease = log.lease(offset);
            before.close();
        }
    }

    private GetFileResponse state(Session session, String name, GetFileRequest request) throws IOException {
        byte[] bytes = files.read(session.manifest, name, request.getOffset(), count(request));
        return response(bytes.length == 0, UnsafeByteOperations.unsafeWrap(bytes));
    }

    private GetFileResponse handleDamage(Session session) throws IOException {
        if (!files.verify(session.manifest)) {
            takeSnapshot.run();
        }
        return response(true, ByteString.EMPTY);
    }

    private GetFileResponse verifyPack(Session session, String name) throws IOException {
        Manifest.StateFile pack = session.manifest.files().stream()
                .filter(file -> file.isPack() && file.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new CopyRefusedException("the snapshot has no pack '" + name + "'"));
        return response(files.verifyPack(session.manifest, pack), ByteString.EMPTY);
    }

    private synchronized GetFileResponse releaseLog(Session session) {
        session.lease.close();
        return response(true, ByteString.EMPTY);
    }

    private GetFileResponse close(long number) throws IOException {
        end(number);
        return response(true, ByteString.EMPTY);
    }

    private synchronized void end(long number) throws IOException {
        Session session = sessions.remove(number);
        if (session != null) {
            session.lease.close();
            files.release(session.manifest);
        }
    }

    /** Returns whether a copy is in progress. */
    public synchronized boolean isActive() {
        return !sessions.isEmpty();
    }

    /** Ends the sessions that have been idle for too long. Call this periodically. */
    public void expire() {
        long now = nanoClock.getAsLong();
        for (long number : idle(now)) {
            LOG.info("Group {}: a copy has been idle for {} s, its session is closed", group, IDLE_SECONDS);
            try {
                end(number);
            } catch (IOException e) {
                LOG.warn("Group {}: a snapshot that is not needed any more could not be removed", group, e);
            }
        }
    }

    private synchronized List<Long> idle(long nowNanos) {
        return sessions.entrySet().stream()
                .filter(entry -> nowNanos - entry.getValue().lastUsedNanos > TimeUnit.SECONDS.toNanos(IDLE_SECONDS))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Ends all sessions. */
    @Override
    public synchronized void close() {
        sessions.values().forEach(session -> session.lease.close());
        sessions.clear();
    }
}
