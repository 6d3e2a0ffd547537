package io.ringmq.raft;

import io.ringmq.raft.rpc.CommitNotifier;
import io.ringmq.raft.rpc.DiskReport;
import io.ringmq.raft.rpc.Introduction;
import io.ringmq.raft.rpc.PeerView;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records what peers report about themselves in any response about the group, and logs changes. */
final class MemberIntroductions implements Introductions {
    private static final Logger LOG = LoggerFactory.getLogger(MemberIntroductions.class);

    private final String group;
    private final LeadershipGuards guards;
    private final Supplier<List<RaftPeer>> others;
    private final Function<Collection<RaftPeer>, CompletableFuture<Map<RaftPeer, PeerView>>> views;
    private final CommitNotifier notices;
    private final AtomicBoolean refused = new AtomicBoolean();
    private volatile Map<RaftPeer, Introduction> known = Map.of();
    private volatile Introduction.ReaderSupport reading = Introduction.ReaderSupport.NONE;
    private volatile @Nullable DiskReport disk;

    /**
     * Creates an empty registry.
     *
     * @param others supplies the members other than this node
     * @param views queries peers and passes their responses to {@link #onReport}
     * @param notices is notified of the members that have readers
     */
    MemberIntroductions(
            String group,
            LeadershipGuards guards,
            Supplier<List<RaftPeer>> others,
            Function<Collection<RaftPeer>, CompletableFuture<Map<RaftPeer, PeerView>>> views,
            CommitNotifier notices) {
        this.notices = notices;
        this.group = group;
        this.guards = guards;
        this.others = others;
        this.views = views;
    }

    @Override
    public Introduction own() {
        return guards.introduction().get().withReading(reading).withDisk(disk);
    }

    @Override
    public void announce(Introduction.ReaderSupport now) {
        reading = now;
    }

    @Override
    public void announce(DiskReport now) {
        disk = now;
    }

    @Override
    public Map<RaftPeer, Introduction> known() {
        return known;
    }

    @Override
    public CompletableFuture<Map<RaftPeer, Introduction>> refresh() {
        List<RaftPeer> members = others.get();
        retainOnly(members);
        return views.apply(members).thenApply(responses -> {
            Map<RaftPeer, Introduction> reported = new HashMap<>();
            responses.forEach((peer, view) -> reported.put(peer, view.introduction()));
            return reported;
        });
    }

    private synchronized void retainOnly(List<RaftPeer> members) {
        Map<RaftPeer, Introduction> kept = new HashMap<>(known);
        kept.keySet().retainAll(members);
        remember(kept);
    }

    private void remember(Map<RaftPeer, Introduction> reported) {
        known = Map.copyOf(reported);
        notices.sendTo(reported.entrySet().stream()
                .filter(peer -> peer.getValue().reading().hasReaders())
                .map(peer -> JRaftPeers.peerId(peer.getKey()))
                .toList());
    }

    /** Reports that this node's binding settings differ from the group's. */
    void refuse() {
        if (!refused.getAndSet(true)) {
            guards.onRefused()
                    .accept("this node cannot be a member of " + group + ": " + String.join("; ", conflicts())
                            + ". Give it the settings of the others and start it again");
        }
    }

    synchronized void onReport(RaftPeer peer, Introduction reported) {
        Map<RaftPeer, Introduction> next = new HashMap<>(known);
        Introduction before = next.put(peer, reported);
        remember(next);
        if (!reported.release().equals(before == null ? own().release() : before.release())) {
            LOG.info("Group {}: {} runs {}", group, peer, reported.describe());
        }
        if (before == null || !before.settings().equals(reported.settings())) {
            own().differences(reported)
                    .forEach(difference -> LOG.warn(
                            "Group {}: {}; it must be the same on every node", group, difference.describe(peer)));
        }
    }
}
