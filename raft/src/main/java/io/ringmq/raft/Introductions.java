package io.ringmq.raft;

import io.ringmq.raft.rpc.Introduction;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What the members of a group tell each other of their releases and settings. Thread-safe; no method blocks. */
public interface Introductions {

    /** What this node tells. */
    Introduction own();

    /** Changes what this node tells of its service to readers. */
    void tell(Introduction.Reading reading);

    /**
     * What the other members, voters and learners, told last. They are asked every few seconds. One that has not answered since
     * this node's start is missing.
     */
    Map<RaftPeer, Introduction> known();

    /** Asks the other members now; completes within a second or two with the answers of those that run. */
    CompletableFuture<Map<RaftPeer, Introduction>> ask();

    /** A sentence for each setting in which a member differs from this node. */
    default List<String> differences() {
        return describe(own()::differences);
    }

    /** Those of the {@link #differences} that are binding. */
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
