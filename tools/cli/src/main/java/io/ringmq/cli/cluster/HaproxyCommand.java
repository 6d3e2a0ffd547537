package io.ringmq.cli.cluster;

import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Fields;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Writes the files for haproxy after the operator has changed or deleted the folders of nodes. */
@Command(
        name = "haproxy",
        description = "Write the files for haproxy from the settings in the nodes' folders, which have a ringAddress.",
        footer = {"", "Example:", "  ringmq cluster haproxy --dir prod"})
final class HaproxyCommand implements Callable<Integer> {
    private final Session session;

    @Option(names = "--dir", required = true, paramLabel = "DIR", description = "the folder that init wrote")
    private Path dir = Path.of("");

    HaproxyCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        HaproxyFolder folder = new ClusterFolder(dir.normalize()).haproxy();
        boolean changed = folder.write();
        session.output()
                .done(
                        changed ? "Wrote " + folder.dir() + ". " + folder.advice() : folder.dir() + " is up to date.",
                        new Fields().with("folder", folder.dir().toString()).with("changed", changed));
        return 0;
    }
}
