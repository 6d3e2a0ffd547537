package io.ringmq.broker.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ringmq.backup.marker.StoreRole;
import io.ringmq.raft.RaftPeer;
import io.ringmq.raft.rpc.Introduction;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MarkingReplicaTest {
    private static final RaftPeer N1 = new RaftPeer("n1", 9911);
    private static final RaftPeer N2 = new RaftPeer("n2", 9911);
    private static final Introduction MARKING =
            new Introduction("0.4.0", 1, 1, 0, 0, List.of(StoreRole.ARCHIVE.announcement()));

    @Test
    void aReplicaThatHasHeardFromNobodyExpectsAllMarkers() {
        assertEquals(List.of(N1, N2), marking(Map.of()));
    }

    @Test
    void aReplicaThatKnowsAMajorityExpectsOnlyAnnouncedMarkers() {
        assertEquals(List.of(N1), marking(Map.of(N1, MARKING)));
        assertEquals(List.of(), marking(Map.of(N1, Introduction.NONE)));
        assertEquals(List.of(N2), marking(Map.of(N1, Introduction.NONE, N2, MARKING)));
    }

    private static List<RaftPeer> marking(Map<RaftPeer, Introduction> known) {
        return MarkingReplica.marking(StoreRole.ARCHIVE, List.of(N1, N2), known);
    }
}
