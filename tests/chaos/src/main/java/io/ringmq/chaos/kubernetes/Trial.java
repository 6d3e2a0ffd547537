package io.ringmq.chaos.kubernetes;

import io.ringmq.cluster.process.Await;
import io.ringmq.cluster.process.Distribution;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A run of scenarios, which share the release and the clients. */
public final class Trial implements AutoCloseable {
    private static final int USUAL_PAUSE_MS = 50;

    final Shell shell;
    final Release release;
    final Await await;
    final Duration soakTime;
    private final Distribution distribution;
    private final Consumer<String> report;
    private @Nullable Load load;

    /**
     * Creates a trial.
     *
     * @param dir the directory of the cluster
     * @param soakTime how long the small pods stay under load
     */
    public Trial(Distribution distribution, Path dir, Await await, Duration soakTime, Consumer<String> report) {
        this.distribution = distribution;
        this.await = await;
        this.soakTime = soakTime;
        this.report = report;
        shell = new Shell(dir, await);
        release = new Release(shell);
    }

    /** Runs a scenario, and throws if it fails. */
    public void run(Scenario scenario) {
        long startMs = await.clock().millis();
        report.accept(scenario + ": " + scenario.description());
        try {
            scenario.run(this);
        } catch (RuntimeException e) {
            report.accept(shell.run("kubectl get nodes,pods -A -o wide || true"));
            throw e;
        }
        note("passed in " + (await.clock().millis() - startMs) / 1000 + " s");
    }

    void note(String line) {
        report.accept("    " + line);
    }

    /** Returns the load on the release, and starts both if necessary. */
    Load load() {
        return load == null ? startLoad(USUAL_PAUSE_MS) : load;
    }

    Load startLoad(int pauseMs) {
        stopLoad();
        release.ensureInstalled();
        Load started = new Load(distribution, release);
        load = started;
        started.start(pauseMs);
        return started;
    }

    void stopLoad() {
        if (load != null) {
            load.close();
            load = null;
        }
    }

    /** Reports the pauses during a disturbance and its repair, and checks that nothing is lost and the replicas are equal. */
    void measure(Runnable disturbance) {
        Load running = load();
        running.measure(disturbance).forEach(this::note);
        running.checkStored();
        shell.run(Release.admin("verify"));
    }

    @Override
    public void close() {
        stopLoad();
    }
}
