package io.ringmq.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.raft.rpc.Introduction;
import io.ringmq.raft.rpc.Introduction.Lifecycle;
import io.ringmq.raft.rpc.Introduction.Stop;
import io.ringmq.raft.rpc.PeerView;
import io.ringmq.raft.rpc.PeerView.Doubt;
import io.ringmq.raft.rpc.PeerView.Standing;
import io.ringmq.raft.rpc.ReplicaOrigin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the decision of node 1. A group is written as one word for each voter, and {@code g} is its name. */
class StopRuleTest {
    private static final long TERM = 5;
    private static final String NO_MAJORITY = "g would be left without a majority: ";

    private static RaftPeer peer(int node) {
        return new RaftPeer("n" + node, 1);
    }

    private static String blocker(String group) {
        return blocker(group, group.split(" ").length, false);
    }

    private static String blocker(String group, int configured, boolean isFirstCheck) {
        List<String> words = List.of(group.split(" "));
        List<String> voters = IntStream.range(0, words.size())
                .mapToObj(node -> peer(node).toString())
                .toList();
        Map<RaftPeer, PeerView> views = new HashMap<>();
        IntStream.range(0, words.size())
                .filter(node -> !words.get(node).equals("down"))
                .forEach(node -> views.put(peer(node), view(words.get(node), voters)));
        return new StopRule("g", peer(1), configured)
                .blocker(views, isFirstCheck)
                .orElse("");
    }

    private static PeerView view(String word, List<String> voters) {
        long lastIndex = word.equals("empty") ? 0 : word.equals("behind") ? 1_000 : 5_000;
        Stop stop = word.contains("waiting") ? Stop.WAITING : word.equals("leaving") ? Stop.LEAVING : Stop.NONE;
        Doubt doubt = word.equals("doubt") ? Doubt.OPEN : Doubt.NONE;
        boolean eligible = stop == Stop.NONE && !word.contains("maintenance");
        long lastTerm = word.equals("stale") ? TERM - 1 : TERM;
        return new PeerView(
                new ReplicaOrigin(new UUID(0, 0), lastTerm, lastIndex, voters, List.of(), Map.of()),
                new Standing(TERM, word.contains("leader"), lastIndex, doubt, eligible),
                Introduction.NONE.withLifecycle(new Lifecycle(stop, word.equals("retired") ? Set.of("g") : Set.of())));
    }

    @Test
    void theOtherVotersMustBeAMajorityThatHasCaughtUpAndCanLead() {
        assertEquals("", blocker("leader waiting up"));
        assertEquals("", blocker("leader waiting up up down"));
        assertEquals(NO_MAJORITY + "n2:1 does not respond", blocker("leader waiting down"));
        assertEquals(NO_MAJORITY + "n2:1 does not respond", blocker("up waiting-leader down"));
        for (String unfit : List.of("empty", "behind", "stale", "doubt")) {
            assertEquals(NO_MAJORITY + "n2:1 has not caught up", blocker("leader waiting " + unfit), unfit);
        }
        assertEquals("g has no leader", blocker("up waiting up"));
        assertEquals("g would be left without a possible leader", blocker("maintenance-leader waiting maintenance"));
    }

    @Test
    void aNodeDoesNotWaitWhereThatCannotHelp() {
        assertEquals("", blocker("leader waiting"), "too small");
        assertEquals("", blocker("down waiting empty"), "the majority is lost already");
        assertEquals("", blocker("waiting-leader waiting leaving", 3, true), "all are being stopped");
        assertEquals("", blocker("waiting-leader waiting down", 3, true), "all that run are being stopped");
        assertEquals("", blocker("leader empty down"), "it has no data");
        assertEquals("", blocker("leader retired down"));
    }

    @Test
    void aNodeWaitsWhileAThirdOneIsRemovedInOrderToRejoin() {
        assertEquals(NO_MAJORITY + "it has only two voters", blocker("leader waiting", 3, false));
    }

    @Test
    void ofTwoNodesThatAreStoppedTogetherOneWaits() {
        assertEquals(NO_MAJORITY + "n2:1 is stopping", blocker("leader waiting waiting", 3, true));
        assertEquals("", blocker("leader waiting waiting"));
        assertEquals(NO_MAJORITY + "n0:1 is stopping", blocker("waiting waiting leader"));
        assertEquals(NO_MAJORITY + "n2:1 is stopping", blocker("leader waiting leaving"));
    }
}
