package io.ringmq.bench.frame;

import io.ringmq.cluster.ClusterSpec;
import io.ringmq.cluster.LocalCluster;
import io.ringmq.cluster.Ports;
import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** A command that starts clusters of its own, each in a new directory below {@code --dir}. */
public abstract class ClusterBench implements Callable<Integer> {
    protected final Await await = new Await(Clock.systemUTC());

    @Option(names = "--dir", description = "directory of the cluster (${DEFAULT-VALUE})")
    private Path dir;

    /** @param defaultDir below {@code data} */
    protected ClusterBench(String defaultDir) {
        this.dir = Path.of("data", defaultDir);
    }

    /** The default cluster, in a directory whose name begins with the prefix. */
    protected final ClusterSpec spec(String prefix) {
        return ClusterSpec.defaults(dir.resolve(prefix + "-" + await.clock().millis()));
    }

    /**
     * Starts a cluster on free ports, measures it once all nodes are registered, and deletes its data. After a failure the
     * data stay, and the processes end with this JVM.
     */
    protected final <T> T onCluster(ClusterSpec spec, Function<LocalCluster, T> measurement) {
        return onCluster(spec, brokers(), measurement);
    }

    /** Measures such a cluster of any build. */
    protected final <T> T onCluster(ClusterSpec spec, Distribution build, Function<LocalCluster, T> measurement) {
        try (LocalCluster cluster = LocalCluster.start(Ports.free(spec), build, await)) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::killAll));
            cluster.awaitAllRegistered();
            T result = measurement.apply(cluster);
            cluster.discard();
            return result;
        }
    }

    /** The build whose brokers are measured. */
    protected Distribution brokers() {
        return Distribution.fromSystemProperty();
    }

    /** The duration of an action, at least a millisecond. */
    protected final double secondsOf(Runnable action) {
        long fromMs = await.clock().millis();
        action.run();
        return Math.max(1, await.clock().millis() - fromMs) / 1e3;
    }
}
