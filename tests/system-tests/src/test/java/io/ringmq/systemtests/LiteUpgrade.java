package io.ringmq.systemtests;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.process.Event;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;

/** The checks of {@link UpgradeIT} for lite topics, with a Java client of a node that runs this build. */
record LiteUpgrade(LocalCluster cluster, int node) {
    private static final String EARLY = "lite-early";
    private static final String REASON = "feature level 5";

    /** A topic with the attribute of a parent, which earlier releases accept too, takes no lite messages or subscriptions. */
    void assertRefused() {
        LiteCatalog catalog = LiteCatalog.of(cluster);
        catalog.parent(EARLY);
        catalog.ordinaryGroup(EARLY);
        try (GrpcProgram client = start()) {
            client.call("producer", "topic", EARLY);
            assertNamesTheLevel(client.request("send", "topic", EARLY, "id", "0", "lite", "chat"));
            client.call("lite-simple", "name", "a", "group", EARLY, "topic", EARLY);
            assertNamesTheLevel(client.request("lite-subscribe", "name", "a", "lite", "chat"));
            assertNamesTheLevel(client.request("lite-receive", "name", "a", "invisible-ms", 10_000));
        }
    }

    /** Requires a leader that runs this build, because earlier releases ignore the attributes of groups. */
    void assertGroupIsRefused() {
        Command response = LiteCatalog.of(cluster).attemptGroup(EARLY, EARLY);
        assertNotEquals(ResponseCode.SUCCESS, response.code());
        assertTrue(String.valueOf(response.remark()).contains(REASON), response::remark);
    }

    private static void assertNamesTheLevel(Event response) {
        System.out.println(response.fields());
        assertTrue(response.fields().getOrDefault("error", "").contains(REASON), response::toString);
    }

    void assertWorks() {
        try (GrpcProgram client = start()) {
            LiteStage stage = new LiteStage(LiteCatalog.of(cluster), client, "lite-late");
            stage.create();
            stage.send("chat0", "chat1");
            stage.push("a", "chat");
            assertEquals("[0 1]", stage.upTo("a", "chat1"));
        }
    }

    private GrpcProgram start() {
        return GrpcProgram.java(cluster.spec().dir(), cluster.spec().grpcAddress(node), cluster.await());
    }
}
