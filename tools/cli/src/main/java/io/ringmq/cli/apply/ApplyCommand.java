package io.ringmq.cli.apply;

import io.ringmq.admin.brokers.BrokerTopology;
import io.ringmq.admin.brokers.StepContext;
import io.ringmq.admin.move.ResizeStep;
import io.ringmq.cli.apply.file.Declarations;
import io.ringmq.cli.apply.file.FileSchema;
import io.ringmq.cli.apply.file.Key;
import io.ringmq.cli.apply.file.Section;
import io.ringmq.cli.brokers.OrderOptions;
import io.ringmq.cli.brokers.RingConnection;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.Confirmation;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.TerminalText;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.admin.SecretCipher;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a cluster equal to files. */
@Command(
        name = "apply",
        description = "Make topics, tables, groups, users, rights, quotas and live settings equal to YAML files.",
        footer = {
            "",
            "Examples:",
            "  ringmq apply cluster.yaml --check",
            "  ringmq apply topics.yaml users.yaml",
            "  ringmq apply cluster.yaml --prune --yes",
            "",
            "Exit codes: 0 if the cluster matches the files, 3 if --check finds a difference."
        })
public final class ApplyCommand implements Callable<Integer> {
    private static final int MAX_PROBLEMS_SHOWN = 20;

    @Parameters(
            paramLabel = "FILE",
            description = "files such as 'ringmq export' writes, of up to 8 MiB each; - is standard input")
    private List<Path> files = List.of();

    @Option(names = "--check", description = "only show the plan")
    private boolean check;

    @Option(names = "--prune", description = "delete what the files do not list, in the sections that they have")
    private boolean prune;

    @Option(
            names = "--prune-rules",
            description = "delete only the denials and quotas that a listed user, topic or group lacks")
    private boolean pruneRules;

    @Option(names = "--keep-secrets", description = "neither read nor change the secrets of existing users")
    private boolean keepSecrets;

    @Option(
            names = MissingSecrets.OPTION,
            description = "create the missing secretFile of each new user, with a random secret")
    private boolean generateSecrets;

    @Option(names = "--skip-users", description = "ignore the users in the files, for a cluster without access control")
    private boolean skipUsers;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            description =
                    "how long to wait for a ring that is starting or has no leader, or until an ordered topic can be paused (default: 45s, but 5s while all nodes of a ring are down)")
    private Duration wait = Duration.ofMillis(StepContext.RETRY_TIMEOUT_MS);

    @Option(names = "--schema", description = "print the JSON schema of the files instead")
    private boolean schema;

    @Mixin
    private OrderOptions order = new OrderOptions();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Mixin
    private RingConnection connection = new RingConnection();

    private final Session session;
    private final MissingSecrets secrets = new MissingSecrets();

    public ApplyCommand(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() throws IOException {
        if (schema == !files.isEmpty()) {
            throw CliException.usage("name the files to apply, or give only --schema");
        }
        if (schema) {
            FileSchema.text().lines().forEach(session.output()::escapedLine);
            return 0;
        }
        Declarations declared =
                Declarations.read(files, skipUsers ? Set.of(Section.USERS) : Set.of(), session.environment());
        requireNone(declared.errors());
        declared.warnings().forEach(warning -> session.output().note("Warning: " + warning + "."));
        Credentials user = session.cluster().credentials();
        AdminKey key = connection.key(session.settings());
        Plan.Choices choices = new Plan.Choices(
                prune,
                pruneRules,
                user == null ? null : user.accessKey(),
                keepSecrets ? null : new SecretComparison(key == null ? null : new SecretCipher(key)));
        return connection.run(session, context -> apply(context, () -> plan(context, declared, choices)));
    }

    private Plan plan(StepContext context, Declarations declared, Plan.Choices choices) {
        boolean withUsers = declared.scopes().stream().anyMatch(scope -> scope.section() == Section.USERS);
        List<RingSnapshot> rings = RingSnapshot.readAll(context, BrokerTopology.ofRings(context, List.of()), withUsers);
        if (generateSecrets) {
            secrets.plan(declared, rings);
        }
        return new Plan(declared, rings, choices);
    }

    /** A plan, with the step that precedes it if it changes the queues of ordered topics. */
    private record Planned(PlanReport report, @Nullable ResizeStep resize) {}

    private Planned assess(StepContext context, Plan plan) {
        requireNone(plan.problems());
        ResizeStep resize = new ResizeStep(context, order.choices(), order.limits(), plan.topicEdits());
        ResizeStep.Preview preview = resize.preview();
        return new Planned(
                new PlanReport(plan, new Risks(plan, preview, order.choices(), context.progress())),
                preview.moves().isEmpty() ? null : resize);
    }

    private int apply(StepContext context, Supplier<Plan> planner) {
        Planned planned = context.retry(wait.toMillis(), () -> assess(context, planner.get()));
        PlanReport report = planned.report;
        report.print(session.output());
        report.plan().staysDisabled().stream()
                .limit(MAX_PROBLEMS_SHOWN)
                .forEach(user -> session.output()
                        .note("The user " + user + " stays disabled; 'enabled: true' in its file enables it."));
        requireNone(report.risks().problems());
        List<Change> changes = report.plan().changes();
        String count = TerminalText.count(report.size(), "change");
        if (!check && changes.isEmpty()) {
            adopt(context, report.plan());
        }
        if (check || changes.isEmpty()) {
            session.output()
                    .done(
                            changes.isEmpty() ? verdict(report.plan()) : "The files need " + count + ".",
                            report.toFields().with("applied", false));
            return changes.isEmpty() && !(check && report.plan().surplusRules() > 0) ? 0 : CliException.NOT_YET;
        }
        carryOut(context, planned, planner);
        Plan again = context.retry(wait.toMillis(), planner);
        verify(again);
        adopt(context, again);
        session.output()
                .done(
                        "Made " + count + ". " + verdict(report.plan()),
                        report.toFields().with("applied", true));
        return 0;
    }

    private void carryOut(StepContext context, Planned planned, Supplier<Plan> planner) {
        Plan plan = planned.report.plan();
        List<Change> changes = plan.changes();
        if (planned.resize != null) {
            session.output().note(order.pauseNote());
        }
        confirm(planned.report.risks().toConfirm());
        secrets.write(session.output());
        if (planned.resize != null) {
            planned.resize.run(wait.toMillis());
            // The requests are built again, from the topics as the step has left them.
            Set<Key> confirmed = changes.stream().map(Change::key).collect(Collectors.toSet());
            plan = context.retry(wait.toMillis(), planner);
            changes = plan.changes().stream()
                    .filter(change -> confirmed.contains(change.key()))
                    .toList();
        }
        new PlanRunner(context, plan.rings(), wait.toMillis()).run(changes);
    }

    private void adopt(StepContext context, Plan plan) {
        new PlanRunner(context, plan.rings(), wait.toMillis()).run(context.retry(wait.toMillis(), plan::adoptions));
    }

    private static String verdict(Plan plan) {
        return plan.surplusRules() == 0
                ? "The cluster matches the files."
                : "The cluster still has denials or quotas that the files lack; --prune-rules deletes them.";
    }

    private void confirm(int risky) {
        try {
            if (risky > 0) {
                confirmation.confirm(
                        session,
                        "The plan has " + TerminalText.count(risky, "object")
                                + " to delete, or with a warning about stored messages. Apply it?");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Fails unless a new plan is empty. A ring may accept an attribute without storing it. */
    private void verify(Plan again) {
        List<String> left = Stream.concat(
                        again.problems().stream(),
                        again.changes().stream()
                                .map(change -> "still to " + change.action() + ": " + change.key() + " in "
                                        + change.ring().name() + " " + change.details()))
                .toList();
        if (!left.isEmpty()) {
            left.stream().limit(MAX_PROBLEMS_SHOWN).forEach(session.output()::note);
            throw new CliException(
                    "the plan was carried out, but the cluster differs from the files;"
                            + " remove attributes that its release does not store, or stop the clients and tools that change it");
        }
    }

    private void requireNone(Collection<String> problems) {
        if (!problems.isEmpty()) {
            problems.stream().limit(MAX_PROBLEMS_SHOWN).forEach(session.output()::note);
            throw new CliException(
                    "nothing was changed; correct the " + (problems.size() == 1 ? "error" : "errors") + " above");
        }
    }
}
