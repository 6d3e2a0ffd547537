package io.ringmq.cli.main;

import io.ringmq.cli.admin.AclCommand;
import io.ringmq.cli.admin.DeadLettersCommand;
import io.ringmq.cli.admin.GroupCommand;
import io.ringmq.cli.admin.LossCommand;
import io.ringmq.cli.admin.MessageCommand;
import io.ringmq.cli.admin.QuotaCommand;
import io.ringmq.cli.admin.SettingCommand;
import io.ringmq.cli.admin.TableCommand;
import io.ringmq.cli.admin.TimedCommand;
import io.ringmq.cli.admin.TopicCommand;
import io.ringmq.cli.admin.UserCommand;
import io.ringmq.cli.apply.ApplyCommand;
import io.ringmq.cli.cluster.ClusterCommand;
import io.ringmq.cli.consume.ConsumeCommand;
import io.ringmq.cli.explain.DoctorCommand;
import io.ringmq.cli.export.ExportCommand;
import io.ringmq.cli.lite.LiteCommand;
import io.ringmq.cli.migrate.MigrateCommand;
import io.ringmq.cli.operator.AdminCommand;
import io.ringmq.cli.produce.ProduceCommand;
import io.ringmq.cli.profile.ProfileCommand;
import io.ringmq.cli.session.Session;
import java.util.List;

/** The commands, in the order of the help. */
final class CommandRegistry {
    static final List<String> NAMES = List.of(
            "dev",
            "produce",
            "consume",
            "topic",
            "table",
            "lite",
            "group",
            "dead-letters",
            "timed",
            "loss",
            "message",
            "user",
            "acl",
            "quota",
            "setting",
            "apply",
            "export",
            "cluster",
            "admin",
            "doctor",
            "backup",
            "migrate",
            "profile",
            "completion",
            "broker",
            "namesrv",
            "jcmd",
            "version");

    private CommandRegistry() {}

    /** Creates a command. A switch is used so that a run loads only the classes of its own command. */
    static Object create(String name, Session session) {
        return switch (name) {
            case "produce" -> new ProduceCommand(session);
            case "consume" -> new ConsumeCommand(session);
            case "topic" -> new TopicCommand(session);
            case "table" -> new TableCommand(session);
            case "lite" -> new LiteCommand(session);
            case "group" -> new GroupCommand(session);
            case "dead-letters" -> new DeadLettersCommand(session);
            case "timed" -> new TimedCommand(session);
            case "loss" -> new LossCommand(session);
            case "message" -> new MessageCommand(session);
            case "user" -> new UserCommand(session);
            case "acl" -> new AclCommand(session);
            case "quota" -> new QuotaCommand(session);
            case "setting" -> new SettingCommand(session);
            case "apply" -> new ApplyCommand(session);
            case "export" -> new ExportCommand(session);
            case "cluster" -> ClusterCommand.create(session);
            case "admin" -> AdminCommand.create(session);
            case "doctor" -> new DoctorCommand(session);
            case "migrate" -> MigrateCommand.create(session);
            case "profile" -> new ProfileCommand(session);
            case "completion" -> new CompletionCommand(session);
            case "version" -> new VersionCommand(session);
            default -> ExternalCommand.forName(name);
        };
    }
}
