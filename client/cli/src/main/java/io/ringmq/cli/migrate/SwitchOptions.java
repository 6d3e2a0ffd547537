package io.ringmq.cli.migrate;

import io.ringmq.cli.migrate.decision.Direction;
import io.ringmq.cli.migrate.step.Switch;
import io.ringmq.cli.migrate.step.Switch.Outcome;
import io.ringmq.cli.session.CommandException;
import io.ringmq.cli.session.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of the steps that move writes, as a mixin. */
final class SwitchOptions {
    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "the topics")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--all", description = "all topics")
    private boolean all;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "5m",
            description = "how long a topic waits for its consumers (default: 5m)")
    private Duration wait = Duration.ZERO;

    @Option(
            names = "--route-interval",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = MigrateCommand.ROUTE_INTERVAL)
    private Duration routeInterval = Duration.ZERO;

    @Option(names = "--force", description = "wait for no consumer, and keep no order")
    private boolean force;

    int run(Session session, SiteOptions options, Direction direction) throws IOException {
        if (all != topics.isEmpty()) {
            throw CommandException.usage("name the topics, or give --all");
        }
        options.requireNotSkipped(topics);
        List<Outcome> outcomes = options.run(
                session,
                force,
                (site, choices) ->
                        new Switch(site, choices, direction, wait.toMillis(), routeInterval.toMillis()).run(topics));
        new Reports(session.output()).switched(outcomes);
        return outcomes.stream().allMatch(Outcome::arrived) ? 0 : SiteOptions.NOT_YET;
    }
}
