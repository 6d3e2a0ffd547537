package io.ringmq.cli.migrate;

import io.ringmq.cli.session.Session;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The steps of a move from Apache RocketMQ. */
@Command(name = "migrate", description = "Move in from Apache RocketMQ while applications run.")
public final class MigrateCommand {
    private MigrateCommand() {}

    /** The command with its steps, in the order of the help. */
    public static CommandLine create(Session session) {
        return new CommandLine(new MigrateCommand()).addSubcommand(new SettingsCommand(session));
    }
}
