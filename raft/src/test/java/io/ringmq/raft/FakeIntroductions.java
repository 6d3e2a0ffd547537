package io.ringmq.raft;

import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.Introduction;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Introductions without a network. The test sets the other members and their reports. */
public final class FakeIntroductions implements Introductions {
    /** The running members. */
    public final Map<RaftPeer, Introduction> notified = new HashMap<>();

    private Introduction introduction = Introduction.NONE;

    @Override
    public Introduction own() {
        return introduction;
    }

    @Override
    public void announce(Introduction.ReaderSupport reading) {
        introduction = introduction.withReading(reading);
    }

    @Override
    public void announce(DiskReport disk) {
        introduction = introduction.withDisk(disk);
    }

    @Override
    public Map<RaftPeer, Introduction> known() {
        return Map.copyOf(notified);
    }

    @Override
    public CompletableFuture<Map<RaftPeer, Introduction>> refresh() {
        return CompletableFuture.completedFuture(known());
    }
}
