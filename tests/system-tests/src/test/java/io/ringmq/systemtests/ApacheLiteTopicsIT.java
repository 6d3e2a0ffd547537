package io.ringmq.systemtests;

import io.ringmq.cluster.apache.ApacheCluster;
import io.ringmq.cluster.apache.ApacheMode;
import io.ringmq.cluster.apache.ApacheSpec;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import java.time.Clock;
import org.junit.jupiter.api.Test;

/** Shows that {@link LiteScenarios} is right about Apache's broker and proxy. */
@LongRun
class ApacheLiteTopicsIT {
    private final Await await = new Await(Clock.systemUTC());
    private final Distribution distribution = Distribution.fromSystemProperty();

    @Test
    void theJavaClientRunsTheScenarios() {
        ApacheSpec spec = ApacheSpec.of(ApacheMode.SINGLE, ClusterHarness.directory("lite-apache", await))
                .withBrokerLines(LiteCatalog.APACHE_SETTINGS.toArray(String[]::new));
        try (ApacheCluster apache = ApacheCluster.start(spec, distribution, await);
                GrpcProgram client = GrpcProgram.java(spec.dir(), apache.startProxy(), await)) {
            LiteScenarios.run(LiteCatalog.of(apache, await), client, LiteScenarios.Case::apache);
        }
    }
}
