package io.ringmq.systemtests;

import static io.ringmq.admin.access.Account.allow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.admin.access.Account;
import io.ringmq.admin.access.AccountClient;
import io.ringmq.admin.cluster.AdminClient;
import io.ringmq.admin.member.PollDeadline;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.AccessBodies.EntryBody;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Apache's gRPC clients run {@link LiteScenarios} against two rings with TLS and access control. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LiteTopicsIT {
    private static final Credentials READER = SecuredCluster.credentials("reader");

    private final GrpcCluster grpc;
    private final LiteCatalog catalog;
    private final GrpcProgram java;

    LiteTopicsIT() throws IOException, InterruptedException {
        grpc = new GrpcCluster(
                "lite", true, spec -> ClusterHarness.calm(spec.withHttp().withRings(2)));
        catalog = LiteCatalog.of(grpc.cluster());
        java = grpc.start(GrpcLibrary.JAVA_5_2_2);
    }

    @AfterAll
    void close() {
        grpc.close();
    }

    @Test
    void theJavaClientRunsTheScenarios() {
        LiteScenarios.run(catalog, java, LiteScenarios.Case::ringMq);
    }

    @Test
    @LongRun
    void theNodeClientRunsTheScenarios() throws IOException, InterruptedException {
        LiteScenarios.run(catalog, grpc.start(GrpcLibrary.NODE), LiteScenarios.Case::ringMq);
    }

    @Test
    void theRightsOfTheParentAndTheGroupApply() {
        LiteStage owner = new LiteStage(catalog, java, "guarded");
        owner.create();
        owner.send("chat0");
        grant(allow("Topic:guarded", "Sub"), allow("Group:guarded", "Sub"));
        List<String> login = List.of("--user", READER.accessKey(), "--secret", READER.secretKey());
        try (GrpcProgram client = grpc.startJava(GrpcLibrary.JAVA_5_2_2, login)) {
            LiteStage reader = new LiteStage(catalog, client, "guarded");
            reader.push("a", "chat");
            assertEquals("[0]", reader.upTo("a", "chat0"));
            grant(allow("Topic:guarded", "Sub"));
            assertSubscriptionsAreForbidden(reader, "Group:guarded");
            grant(allow("Group:guarded", "Sub"));
            assertSubscriptionsAreForbidden(reader, "Topic:guarded");
        }
    }

    private void grant(EntryBody... rights) {
        try (AdminClient admin = grpc.cluster().admin()) {
            PollDeadline deadline =
                    PollDeadline.after(GrpcProgram.TIMEOUT, catalog.await().clock());
            for (String ring : catalog.brokers()) {
                new AccountClient(admin, ring, deadline).put(Account.normal(READER, List.of(rights)));
            }
        }
    }

    /** The client's node may not have applied a change yet. The client does not request a name that it has. */
    private static void assertSubscriptionsAreForbidden(LiteStage reader, String resource) {
        AtomicInteger names = new AtomicInteger();
        assertTrue(
                reader.eventually(() -> reader.client()
                        .request("lite-subscribe", "name", "guarded/a", "lite", "new" + names.incrementAndGet())
                        .fields()
                        .getOrDefault("error", "")
                        .contains("lacks the right Sub on " + resource)),
                resource);
    }
}
