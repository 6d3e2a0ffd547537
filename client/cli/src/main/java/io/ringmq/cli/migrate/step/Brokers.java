package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Finding;
import io.ringmq.cli.session.CommandException;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.cluster.BrokerKinds;
import io.ringmq.remoting.cluster.BrokerKinds.Listing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The brokers that the nameservers name at one time, in the order of their names.
 *
 * @param nameservers those that answer
 * @param findings about the nameservers
 */
record Brokers(List<Server> nameservers, List<Broker> old, List<Broker> rings, List<Finding> findings) {
    /** RocketMQ serves tools with 16 threads; a ring gathers requests into entries of its log. */
    private static final int OLD_WINDOW = 32;

    private static final int RING_WINDOW = 512;
    private static final long MASTER = 0;

    static Brokers find(Site site, List<Broker> known) {
        BrokerKinds kinds = new BrokerKinds(site.toRings()::invoke);
        Map<Server, CompletableFuture<Listing>> asked = new LinkedHashMap<>();
        for (String address : site.nameservers()) {
            asked.put(
                    new Server("nameserver", address, site.toRings(), "--credentials", OLD_WINDOW), kinds.ask(address));
        }
        Map<Server, Listing> listings = new LinkedHashMap<>();
        List<Finding> findings = new ArrayList<>();
        asked.forEach((nameserver, answer) -> {
            try {
                listings.put(nameserver, nameserver.await(answer));
            } catch (UnavailableException e) {
                findings.add(Finding.warning("nameserver " + nameserver.address(), String.valueOf(e.getMessage())));
            }
        });
        if (listings.isEmpty()) {
            throw new UnavailableException(findings.get(0).text(), null);
        }
        for (Broker broker : known) {
            if (listings.values().stream()
                    .noneMatch(listing ->
                            (broker.isRing() ? listing.rings() : listing.foreign()).containsKey(broker.name()))) {
                throw new UnavailableException(broker.master().label() + " is away", null);
            }
        }
        List<Broker> rings = rings(site, merged(listings.values(), Listing::rings));
        listings.forEach((nameserver, listing) -> rings.stream()
                .filter(ring -> !listing.rings().containsKey(ring.name()))
                .forEach(ring -> findings.add(Finding.blocker(
                        "nameserver " + nameserver.address(),
                        "it does not know ring " + ring.name() + "; add it to the ring's namesrvAddr"))));
        return new Brokers(
                List.copyOf(listings.keySet()),
                old(site, merged(listings.values(), Listing::foreign)),
                rings,
                findings);
    }

    List<Broker> all() {
        return Stream.concat(old.stream(), rings.stream()).toList();
    }

    Broker named(String name) {
        return all().stream()
                .filter(broker -> broker.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** @throws CommandException if there is none */
    Brokers requireRing() {
        if (rings.isEmpty()) {
            throw new CommandException(
                    "no ring is registered with these nameservers; add them to the ring's namesrvAddr, and start it");
        }
        return this;
    }

    private static Collection<BrokerData> merged(
            Collection<Listing> listings, Function<Listing, Map<String, BrokerData>> kind) {
        Map<String, BrokerData> brokers = new TreeMap<>();
        listings.forEach(listing -> kind.apply(listing)
                .forEach((name, broker) -> brokers.merge(
                        name, broker, (one, other) -> one.brokerAddrs().containsKey(MASTER) ? one : other)));
        return brokers.values();
    }

    private static List<Broker> old(Site site, Collection<BrokerData> foreign) {
        SortedSet<String> clusters =
                foreign.stream().map(BrokerData::cluster).collect(Collectors.toCollection(TreeSet::new));
        String chosen = site.oldCluster();
        if (clusters.isEmpty()) {
            throw new CommandException("no broker of Apache RocketMQ is registered with "
                    + String.join(";", site.nameservers()) + "; name the old cluster's nameservers with -n");
        }
        if (chosen == null ? clusters.size() > 1 : !clusters.contains(chosen)) {
            throw new CommandException("the old clusters of these nameservers are " + String.join(", ", clusters)
                    + "; name one with --from-cluster");
        }
        return foreign.stream()
                .filter(broker -> chosen == null || broker.cluster().equals(chosen))
                .map(broker -> broker(
                        broker,
                        false,
                        address -> new Server(
                                "broker " + broker.brokerName(),
                                address,
                                site.toOld(),
                                "--from-credentials",
                                OLD_WINDOW)))
                .toList();
    }

    private static List<Broker> rings(Site site, Collection<BrokerData> known) {
        List<BrokerData> rings = known.stream()
                .filter(ring -> site.ringNames().isEmpty() || site.ringNames().contains(ring.brokerName()))
                .toList();
        for (String name : site.ringNames()) {
            if (rings.stream().noneMatch(ring -> ring.brokerName().equals(name))) {
                throw new CommandException(
                        "the nameservers know no ring '" + name + "'; correct the name, or start its nodes");
            }
        }
        if (rings.stream().map(BrokerData::cluster).distinct().count() > 1) {
            throw new CommandException(
                    "the rings of these nameservers belong to several clusters; name those of one with --ring");
        }
        return rings.stream()
                .map(ring -> broker(
                        ring,
                        true,
                        address -> new Server(
                                "ring " + ring.brokerName(), address, site.toRings(), "--credentials", RING_WINDOW)))
                .toList();
    }

    private static Broker broker(BrokerData known, boolean isRing, Function<String, Server> server) {
        String master = known.brokerAddrs().get(MASTER);
        if (master == null) {
            throw new UnavailableException(known.brokerName() + " has no " + (isRing ? "leader" : "master"), null);
        }
        List<Server> slaves = known.brokerAddrs().values().stream()
                .filter(address -> !address.equals(master))
                .map(server)
                .toList();
        return new Broker(known.brokerName(), known.cluster(), isRing, server.apply(master), slaves);
    }
}
