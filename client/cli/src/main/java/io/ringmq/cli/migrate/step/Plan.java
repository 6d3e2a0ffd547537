package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Accounts;
import io.ringmq.cli.migrate.decision.Catalog;
import io.ringmq.cli.migrate.decision.Choices;
import io.ringmq.cli.migrate.decision.Finding;
import io.ringmq.cli.migrate.decision.Findings;
import io.ringmq.cli.migrate.decision.Inventory;
import io.ringmq.cli.migrate.decision.Leftovers;
import io.ringmq.remoting.body.ClientBodies.ClientConnection;
import io.ringmq.remoting.body.ForeignBodies;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * All that is known of a move. Making it changes nothing.
 *
 * @param users the names of the old brokers' users
 * @param clients how many connected clients there are of each language and release
 */
public record Plan(
        Inventory inventory,
        List<String> users,
        SortedMap<String, Long> clients,
        Leftovers left,
        List<Finding> findings) {

    /** Works without a ring, too. */
    public static Plan of(Site site, Choices choices) {
        return site.patiently(brokers -> {
            Survey survey = new Survey(site, brokers, choices);
            Inventory inventory = survey.inventory();
            Prepare.requireKnown(inventory, choices.ordered());
            Accounts accounts = Users.ofOld(survey);
            List<Finding> findings = new ArrayList<>(brokers.findings());
            if (brokers.rings().isEmpty()) {
                findings.add(Finding.warning(
                        "rings", "none is registered with these nameservers yet; repeat the plan when one is"));
            }
            brokers.rings().forEach(ring -> findings.addAll(accounts.findings(ring.name(), Users.ofRing(ring))));
            findings.addAll(Findings.of(inventory));
            return new Plan(
                    inventory,
                    List.copyOf(accounts.users().keySet()),
                    clients(survey),
                    Status.read(site, survey),
                    findings);
        });
    }

    private static SortedMap<String, Long> clients(Survey survey) {
        Map<String, ClientConnection> clients = new HashMap<>();
        survey.inventory().running().values().forEach(group -> clients.putAll(group.clients()));
        for (Catalog catalog : survey.inventory().old()) {
            if (catalog.version() >= Broker.V4_9_4) {
                Command answer = survey.brokers().named(catalog.name()).ask(RequestCode.GET_ALL_PRODUCER_INFO);
                ForeignBodies.producers(answer.body())
                        .forEach(client -> clients.putIfAbsent(client.clientId(), client));
            }
        }
        return clients.values().stream()
                .collect(Collectors.groupingBy(
                        client -> client.language() + " " + Findings.release(client.version()),
                        TreeMap::new,
                        Collectors.counting()));
    }
}
