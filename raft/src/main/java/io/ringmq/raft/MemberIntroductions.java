package io.ringmq.raft;

import io.ringmq.raft.rpc.CommitNotices;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers what peers say of themselves in any answer about the group, and logs what is new in it. */
final class MemberIntroductions implements Introductions {
    private static final Logger LOG = LoggerFactory.getLogger(MemberIntroductions.class);

    private final String group;
    private final Guards guards;
    private final Supplier<List<RaftPeer>> others;
    private final Function<Collection<RaftPeer>, CompletableFuture<Map<RaftPeer, PeerView>>> views;
    private final CommitNotices notices;
    private final AtomicBoolean refused = new AtomicBoolean();
    private volatile Map<RaftPeer, Introduction> known = Map.of();
    private volatile Introduction.Reading reading = Introduction.Reading.NONE;

    /**
     * @param others the members but for this node
     * @param views asks peers, and hands their answers to {@link #heard}
     * @param notices hears which members have readers
     */
    MemberIntroductions(
            String group,
            Guards guards,
            Supplier<List<RaftPeer>> others,
            Function<Collection<RaftPeer>, CompletableFuture<Map<RaftPeer, PeerView>>> views,
            CommitNotices notices) {
        this.notices = notices;
        this.group = group;
        this.guards = guards;
        this.others = others;
        this.views = views;
    }

    @Override
    public Introduction own() {
        return guards.introduction().get().withReading(reading);
    }

    @Override
    public void tell(Introduction.Reading now) {
        reading = now;
    }

    @Override
    public Map<RaftPeer, Introduction> known() {
        return known;
    }

    @Override
    public CompletableFuture<Map<RaftPeer, Introduction>> ask() {
        List<RaftPeer> members = others.get();
        keepOnly(members);
        return views.apply(members).thenApply(answers -> {
            Map<RaftPeer, Introduction> told = new HashMap<>();
            answers.forEach((peer, view) -> told.put(peer, view.introduction()));
            return told;
        });
    }

    private synchronized void keepOnly(List<RaftPeer> members) {
        Map<RaftPeer, Introduction> kept = new HashMap<>(known);
        kept.keySet().retainAll(members);
        remember(kept);
    }

    private void remember(Map<RaftPeer, Introduction> told) {
        known = Map.copyOf(told);
        notices.sendTo(told.entrySet().stream()
                .filter(peer -> peer.getValue().reading().hasReaders())
                .map(peer -> JRaftPeers.peerId(peer.getKey()))
                .toList());
    }

    /** This node's binding settings are not those of the group. */
    void refuse() {
        if (!refused.getAndSet(true)) {
            guards.onRefused()
                    .accept("this node cannot be a member of " + group + ": " + String.join("; ", conflicts())
                            + ". Give it the settings of the others and start it again");
        }
    }

    synchronized void heard(RaftPeer peer, Introduction told) {
        Map<RaftPeer, Introduction> next = new HashMap<>(known);
        Introduction before = next.put(peer, told);
        remember(next);
        if (!told.release().equals(before == null ? own().release() : before.release())) {
            LOG.info("Group {}: {} runs {}", group, peer, told.describe());
        }
        if (before == null || !before.settings().equals(told.settings())) {
            own().differences(told)
                    .forEach(difference -> LOG.warn(
                            "Group {}: {}; it must be the same on every node", group, difference.describe(peer)));
        }
    }
}
