package io.ringmq.backupcli;

import io.ringmq.backup.format.RestorePoints.Plan;
import io.ringmq.broker.config.BrokerConfig;
import io.ringmq.broker.config.ClusterMember;
import io.ringmq.broker.main.RestoreTarget;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Output;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Restores rings into the data directory of a node, which becomes their only voter. */
final class NodeRestore {
    private final Session session;
    private final BackupStore store;
    private final BrokerConfig config;

    NodeRestore(Session session, BackupStore store, BrokerConfig config) {
        this.session = session;
        this.store = store;
        this.config = config;
    }

    void run(List<RingPoint> points, boolean dryRun) throws IOException {
        Output output = session.output();
        for (RingPoint point : points) {
            RestoreTarget.compareSettings(config, point.ring(), BackupStore.settings(point.backup()))
                    .forEach(output::note);
        }
        output.print(RingPoint.table(session, points), "");
        output.flush();
        if (dryRun) {
            return;
        }
        try (RestoreTarget target = RestoreTarget.open(
                config, points.stream().map(point -> point.backup().backup()).toList())) {
            RingPoint.requireSpace(config.node().dataDir(), points);
            for (RingPoint point : points) {
                Plan unused = point.download(session, store, target.directory(point.ring()));
            }
            target.commit();
        }
        output.note(config.node().nodeId() + " is restored, and is the only voter. " + nextSteps());
    }

    private String nextSteps() {
        List<ClusterMember> others = config.node().bootstrap().members().stream()
                .filter(member -> !member.equals(config.node().self()))
                .toList();
        if (others.isEmpty()) {
            return "Start it.";
        }
        return "Start it, and the other nodes with empty data directories. "
                + (config.node().bootstrap().rejoinVolume().isPresent()
                        ? "They join by themselves."
                        : others.stream()
                                .map(member -> "ringmq admin add " + member.host() + ":" + member.port())
                                .collect(Collectors.joining("; ", "Then run: ", "")));
    }
}
