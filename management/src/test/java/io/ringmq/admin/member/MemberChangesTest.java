package io.ringmq.admin.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.cluster.ReplicaReport;
import io.ringmq.admin.cluster.RingStatus;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.RouteBodies.ClusterInfo;
import io.ringmq.remoting.cluster.ClusterClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.cluster.RingFlags;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.admin.ReplicaRelease;
import io.ringmq.server.admin.ReplicaStatusBody;
import io.ringmq.server.admin.ReplicaStatusBody.OtherHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemberChangesTest {
    private final List<String> voters = new ArrayList<>(List.of("h:1", "h:2", "h:3"));
    private final Map<Long, String> registered = new HashMap<>(Map.of(0L, "h:1", 2L, "h:2"));
    private final List<OtherHistory> otherHistories = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private final MemberChanges changes = new MemberChanges(
            new AdminClient(
                    new ClusterClient(
                            List.of("ns:1"),
                            (address, request, timeoutMs) ->
                                    CompletableFuture.completedFuture(respond(address, request)),
                            1),
                    "c"),
            () -> true,
            lines::add);
    private int refusals;

    /** Responds for a ring that h:1 leads, and in which every change removes h:3. */
    private Command respond(String address, Command request) {
        Command response = request.reply(ResponseCode.SUCCESS, null);
        if (request.code() == RequestCode.GET_BROKER_CLUSTER_INFO) {
            return RingFlags.withRocketMqBrokers(response, List.of())
                    .withBody(new ClusterInfo(Map.of("r", new BrokerData("c", "r", registered, null, false)), Map.of())
                            .encode());
        }
        if (request.code() == RequestCode.CHANGE_MEMBERS) {
            if (refusals-- > 0) {
                return request.reply(ResponseCode.SYSTEM_BUSY, "a change is in progress");
            }
            voters.remove("h:3");
        }
        String role = address.equals("h:1") ? "leader" : "follower";
        return response.withBody(new ReplicaStatusBody(
                        "r",
                        "n",
                        new ReplicaStatusBody.RaftView(
                                address, role, 1, "h:1", voters, List.of(), List.of(), otherHistories),
                        new ReplicaStatusBody.LogView(1, 1, 1, 1, 0, 1),
                        null,
                        new ReplicaStatusBody.NodeView(0, false, 0, null, null, null, null, null),
                        null,
                        null,
                        new ReplicaRelease("0.5.0", 1, 6, 6, List.of(), List.of()),
                        null)
                .encode());
    }

    @Test
    void anAddressThatWasNoMemberIsNotAdvisedForAdding() {
        changes.remove("r", "h:911");
        assertTrue(changes.adviceAfterRemoval(List.of(), "h:911").contains("give its Raft address"));
    }

    @Test
    void theRemovalOfANodeThatHasLostItsDiskLeadsToAdd() {
        changes.remove("r", "h:3");
        changes.remove("r", "h:3");
        assertEquals(List.of("r: h:3 is removed", "r: h:3 is not a member, so there is nothing to remove"), lines);
        assertTrue(changes.adviceAfterRemoval(List.of(), "h:3").contains("ringmq admin add h:3"));
    }

    @Test
    void aLastingRefusalIsReportedOnce() {
        refusals = 30;
        changes.remove("r", "h:3");
        assertEquals(2, lines.size(), lines::toString);
        assertTrue(lines.getFirst().startsWith("r: waiting: "), lines::toString);
    }

    @Test
    void aVoterThatTookPartKeepsRunningForItsClients() {
        registered.put(3L, "h:3");
        changes.remove("r", "h:3");
        assertTrue(changes.adviceAfterRemoval(List.of(), "h:3").contains("in half a minute"));
    }

    @Test
    void aDeadNodeKeepsItsDataWhileARingWithoutALeaderCountsOnIt() {
        ReplicaStatusBody other =
                ReplicaStatusBody.decode(respond("h:2", Command.request(RequestCode.GET_REPLICA_STATUS, Map.of()))
                        .body());
        changes.remove("r", "h:3");

        String advice = changes.adviceAfterRemoval(
                List.of(new RingStatus("s", List.of(new ReplicaReport("h:2", other, null)))), "h:3");

        assertTrue(advice.startsWith("keep the node h:3 and its other data, because it belongs to s."), advice);
        assertTrue(advice.contains("ringmq admin add h:3 --ring r"), advice);
    }

    @Test
    void anotherSpellingOfAMemberDoesNotPassForRemoved() {
        String message = assertThrows(ClusterException.class, () -> changes.remove("r", "h.:3"))
                .getMessage();
        assertEquals("ring r has no member h.:3, but has h:3; case and a final dot count", message);
    }

    @Test
    void oldNodesBesideARestoredOneDoNotPassForAdded() {
        otherHistories.add(new OtherHistory("h:3", "it was restored"));
        String message = assertThrows(ClusterException.class, () -> changes.add("r", "h:2"))
                .getMessage();
        assertTrue(String.valueOf(message).contains("h:3 has another history than h:1, h:2"), message);
    }

    @Test
    void aNodeDoesNotReplaceItself() {
        assertThrows(ClusterException.class, () -> changes.replace("r", "h:3", "h:3"));
        assertEquals(3, voters.size());
    }

    @Test
    void aReplacementIsDoneOnlyIfTheSuccessorVotes() {
        changes.replace("r", "h:911", "h:4");
        assertThrows(ClusterException.class, () -> changes.requireReplaced("h:911"));
        changes.replace("r", "h:911", "h:2");
        changes.requireReplaced("h:911");
    }
}
