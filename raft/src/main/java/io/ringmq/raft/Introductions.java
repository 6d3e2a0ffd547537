package io.ringmq.raft;

import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.Introduction;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The releases and settings that the members of a group report to each other. Thread-safe; no method blocks. */
public interface Introductions {

    /** Returns what this node reports. */
    Introduction own();

    /** Changes what this node reports about its service to readers. */
    void announce(Introduction.ReaderSupport reading);

    /** Changes what this node reports about its disk. */
    void announce(DiskReport disk);

    /**
     * Returns the latest reports of the other voters and learners, which are polled every few seconds. A member that
     * has not responded since this node started is absent.
     */
    Map<RaftPeer, Introduction> known();

    /**
     * Polls the other members now. The future completes within a second or two with the reports of the running members.
     */
    CompletableFuture<Map<RaftPeer, Introduction>> refresh();

    /** Returns a sentence for each setting in which a member differs from this node. */
    default List<String> differences() {
        return describe(own()::differences);
    }

    /** Returns the {@link #differences} in binding settings. */
    default List<String> conflicts() {
        return describe(own()::conflicts);
    }

    private List<String> describe(Function<Introduction, List<Introduction.Difference>> from) {
        return known().entrySet().stream()
                .flatMap(peer -> from.apply(peer.getValue()).stream().map(each -> each.describe(peer.getKey())))
                .sorted()
                .toList();
    }
}
