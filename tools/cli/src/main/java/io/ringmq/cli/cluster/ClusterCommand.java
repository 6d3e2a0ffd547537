package io.ringmq.cli.cluster;

import io.ringmq.cli.session.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The commands that concern a cluster as a whole. Each subcommand is a class of its own. */
@Command(
        name = "cluster",
        description = "Set up a cluster, show its status, add and retire rings, and renew certificates.",
        footer = {
            "",
            "Examples:",
            "  ringmq cluster init --nodes 10.0.0.1,10.0.0.2,10.0.0.3 --dir prod",
            "  ringmq cluster status",
            "  ringmq cluster add-ring ring-1",
            "",
            "The manual is docs/how-to/install.md and docs/how-to/rings.md."
        })
public final class ClusterCommand {
    private ClusterCommand() {}

    /** Creates the command with its subcommands. */
    public static CommandLine create(Session session) {
        return new CommandLine(new ClusterCommand())
                .addSubcommand(new InitCommand(session))
                .addSubcommand(new StatusCommand(session))
                .addSubcommand(new AddNodeCommand(session))
                .addSubcommand(new AddRingCommand(session))
                .addSubcommand(new SpreadCommand(session))
                .addSubcommand(new RetireRingCommand(session))
                .addSubcommand(new CheckRingsCommand(session))
                .addSubcommand(new HaproxyCommand(session))
                .addSubcommand(new RenewCommand(session))
                .addSubcommand(new MetricsTokenCommand(session))
                .addSubcommand(new SecretsCommand(session));
    }
}
