package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Accounts;
import io.ringmq.cli.migrate.decision.Catalog;
import io.ringmq.cli.migrate.decision.Choices;
import io.ringmq.cli.migrate.decision.Finding;
import io.ringmq.cli.migrate.decision.Findings;
import io.ringmq.cli.migrate.decision.Inventory;
import io.ringmq.cli.migrate.decision.Preparation;
import io.ringmq.cli.session.CommandException;
import io.ringmq.remoting.body.PopBodies.RequestModeTable;
import io.ringmq.remoting.body.PopBodies.SetRequestModeBody;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Gives the rings what the old brokers have, apart from messages. It changes nothing on the old brokers. */
public final class Prepare {
    private final Site site;
    private final Choices choices;
    private final Map<String, Long> made = new LinkedHashMap<>();

    /**
     * How it went.
     *
     * @param made how many users, groups, modes, topics and offsets were written, on all rings together
     * @param stopped whether nothing but users was copied, because clients would not be admitted
     */
    public record Result(Map<String, Long> made, List<Finding> findings, boolean stopped) {}

    public Prepare(Site site, Choices choices) {
        this.site = site;
        this.choices = choices;
        List.of("users", "groups", "modes", "topics", "offsets").forEach(kind -> made.put(kind, 0L));
    }

    public Result run() {
        return site.patiently(brokers -> run(new Survey(site, brokers.requireRing(), choices)));
    }

    Result run(Survey survey) {
        requireKnown(survey.inventory(), choices.ordered());
        requireKnown(survey.inventory(), choices.unordered());
        List<Finding> findings = new ArrayList<>(survey.brokers().findings());
        Accounts old = Users.ofOld(survey);
        for (Broker ring : survey.brokers().rings()) {
            Accounts own = Users.ofRing(ring);
            findings.addAll(old.findings(ring.name(), own));
            Accounts missing = old.missingIn(own);
            Users.write(ring, missing);
            count("users", missing.users().size());
        }
        if (choices.force()) {
            findings.replaceAll(finding -> Finding.warning(finding.subject(), finding.text()));
        }
        // The first topic sends clients to a ring. Once they are there, holding back the others protects nobody.
        boolean stopped = Finding.anyBlocks(findings)
                && survey.inventory().topics().stream()
                        .allMatch(topic -> topic.rings().isEmpty());
        if (!stopped) {
            copy(survey);
        }
        findings.addAll(Findings.of(survey.inventory()));
        return new Result(made, findings, stopped);
    }

    /** A mistyped name after --ordered would otherwise cost the order of the topic that was meant. */
    static void requireKnown(Inventory inventory, Collection<String> topics) {
        for (String topic : topics) {
            if (inventory.old().stream()
                    .noneMatch(broker -> broker.topics().containsKey(topic) && broker.isOfUsers(topic))) {
                throw new CommandException(
                        "the old brokers have no topic '" + topic + "' of an application; see 'ringmq migrate plan'");
            }
        }
    }

    private void copy(Survey survey) {
        Inventory inventory = survey.inventory();
        List<SetRequestModeBody> modes = inventory.old().stream()
                .filter(catalog -> catalog.version() >= Broker.V5_0_0)
                .flatMap(catalog -> modes(survey.brokers().named(catalog.name())).stream())
                .toList();
        for (Catalog catalog : inventory.rings()) {
            Broker ring = survey.brokers().named(catalog.name());
            Preparation missing = Preparation.of(inventory, catalog, modes, modes(ring));
            write(ring, "groups", Broker.parts(missing.groups(), Broker.MAX_LIST), Broker::putGroups, List::size);
            write(
                    ring,
                    "modes",
                    missing.modes(),
                    mode -> Command.request(RequestCode.SET_MESSAGE_REQUEST_MODE, Map.of())
                            .withBody(mode.encode()),
                    mode -> 1);
            write(ring, "topics", Broker.parts(missing.topics(), Broker.MAX_LIST), Broker::putTopics, List::size);
            // A commit that is marked as passed on only moves an offset forward, so it loses against a consumer's.
            write(
                    ring,
                    "offsets",
                    missing.offsets(),
                    offset -> LeaderFields.relayed(Command.request(RequestCode.UPDATE_CONSUMER_OFFSET, offset)),
                    offset -> 1);
        }
    }

    private static List<SetRequestModeBody> modes(Broker broker) {
        return RequestModeTable.decode(
                        broker.ask(RequestCode.GET_ALL_MESSAGE_REQUEST_MODE).body())
                .modes();
    }

    private <T> void write(
            Broker ring, String kind, List<T> items, Function<T, Command> request, ToIntFunction<T> size) {
        ring.master().askEach(items, request, (item, answer) -> count(kind, size.applyAsInt(item)));
    }

    private void count(String kind, long more) {
        long total = made.merge(kind, more, Long::sum);
        site.progress().accept(() -> "copied " + total + " " + kind);
    }
}
