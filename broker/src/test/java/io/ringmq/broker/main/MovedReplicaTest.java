package io.ringmq.broker.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import io.ringmq.raft.Polling;
import io.ringmq.raft.RaftRole;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves ring-0 from a node that also has ring-1 to a node that hosts only ring-0. */
@Timeout(300)
@Tag("slow")
class MovedReplicaTest {
    @Test
    void theOldNodeKeepsItsOtherRing(@TempDir Path dir) {
        try (Nodes nodes = new Nodes(dir).rings(2).withGrpc().startAll()) {
            nodes.rings(1).start(3);
            Nodes.Outcome refused = nodes.admin("replace", "n2", nodes.raftAddress(3), "--ring", "ring-1", "--yes");
            assertTrue(refused.exitCode() == 1 && refused.err().contains("does not host ring-1"), refused::toString);
            assertEquals(
                    1,
                    nodes.admin("add", nodes.raftAddress(3), "--ring", "ring-1").exitCode());

            assertTrue(nodes.done("add-learner", nodes.raftAddress(3)).contains("does not host this ring"));
            nodes.done("promote", nodes.raftAddress(3));
            String advice = nodes.done("replace", "n2", nodes.raftAddress(3), "--ring", "ring-0", "--yes");

            assertTrue(
                    advice.contains("it belongs to ring-1") && advice.contains("delete ring-0 in its dataDir"), advice);
            Polling.until("n2 knows it", () -> nodes.http(2, "/health").body().contains("\"code\":\"not_member\""));
            Polling.until("n2 is ready", () -> nodes.http(2, "/ready").status() == 200);
            assertEquals(503, nodes.http(2, "/ready?ring=ring-0").status());
            assertFalse(nodes.http(2, "/metrics").body().contains("node_id=\"ring-0\""));
            assertTrue(nodes.admin("status").out().contains("WARNING: not a member of ring-0"));
            assertServesGrpcForRing0(nodes);

            assertTrue(nodes.done("remove", "n2", "--yes").contains("stop the node"));
            Polling.until("n2 is in no ring", () -> nodes.status(2, 1).role() == RaftRole.OUTSIDER);
            Polling.until("n2 is not ready", () -> nodes.http(2, "/ready").status() == 503);
        }
    }

    /** The replica on n2 does not learn of the new topic. */
    private static void assertServesGrpcForRing0(Nodes nodes) {
        RawConsumer.create(nodes, "later", 1, false, 16);
        RawConsumer.send(nodes, "later", "m");
        try (RawClient client = RawClient.of(nodes, 2)) {
            Polling.until("the route", () -> client.route("later").getStatus().getCode() == Code.OK);
            RawConsumer consumer = new RawConsumer(client, "later");
            assertEquals(
                    "m", RawConsumer.texts(consumer.receive(consumer.request())).get(0));
        }
    }
}
