package io.ringmq.broker.failover;

import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.broker.state.OrderedTopics;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.state.WatchedGroups;
import io.ringmq.broker.traffic.ProducerActivity;
import io.ringmq.broker.traffic.ProducerActivity.StockSender;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.server.explain.Outlook;
import io.ringmq.server.explain.Outlook.Pause;
import io.ringmq.server.explain.Outlook.Pause.Kind;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Lists the connected applications that would wait for their route poll after a failover. Thread-safe.
 *
 * @param isEnabled whether the ring gives watch queues to the groups that can have them
 */
record Pauses(
        GroupMembers membership,
        ConsumerKinds kinds,
        ProducerActivity producers,
        CatalogView catalog,
        OrderedTopics ordered,
        WatchedGroups watched,
        BooleanSupplier isEnabled) {
    List<Pause> list(Visibility visibility) {
        Stream<Pause> consumers = membership.consumers().groups().stream()
                .filter(visibility::group)
                .flatMap(group -> ofConsumers(group).map(kind -> new Pause(group, kind)).stream());
        return Stream.concat(first(consumers), first(ofProducers(visibility))).toList();
    }

    private static Stream<Pause> first(Stream<Pause> pauses) {
        return pauses.distinct()
                .sorted(Comparator.comparing(Pause::group).thenComparing(Pause::kind))
                .limit(Outlook.MAX_GROUPS);
    }

    private Optional<Kind> ofConsumers(String group) {
        Set<ConsumerKind> found = kinds.of(group).kinds();
        if (Set.of(ConsumerKind.FINDS_LEADER).containsAll(found)) {
            return Optional.empty();
        }
        if (found.contains(ConsumerKind.POLLS)
                || found.contains(ConsumerKind.FINDS_LEADER)
                || FailoverFeature.isOrdered(catalog, group)) {
            return Optional.of(Kind.CONSUMER);
        }
        if (found.contains(ConsumerKind.TOO_OLD)) {
            return Optional.of(Kind.OLD_CONSUMER);
        }
        return isEnabled.getAsBoolean() ? Optional.empty() : Optional.of(Kind.NO_WATCH_QUEUES);
    }

    private Stream<Pause> ofProducers(Visibility visibility) {
        Map<InetSocketAddress, GroupMember> connected = new HashMap<>();
        for (String group : membership.producers().groups()) {
            membership
                    .producers()
                    .all(group)
                    .forEach(member -> connected.put(member.endpoint().address(), member));
        }
        // A producer that shares its client instance with a consumer also shares that consumer's routes.
        watched.groups()
                .forEach(group -> membership
                        .consumers()
                        .members(group)
                        .values()
                        .forEach(member -> connected.remove(member.endpoint().address())));
        return producers.stockSenders().stream()
                .filter(sender -> visibility.topic(sender.topic()) && !TopicNames.isRetry(sender.topic()))
                .flatMap(sender -> Optional.ofNullable(connected.get(sender.address()))
                        .flatMap(member -> ofProducer(sender, member))
                        .map(kind -> new Pause(sender.group(), kind))
                        .stream());
    }

    /** A send does not say whether its queue was chosen by a key, so all sends to an ordered topic count as such. */
    private Optional<Kind> ofProducer(StockSender sender, GroupMember member) {
        TopicConfig topic = catalog.topic(sender.topic());
        if (member.language() != Language.JAVA || sender.hasOneway() || (topic != null && ordered.flags(topic) != 0)) {
            return Optional.of(Kind.PRODUCER);
        }
        return member.language().namesBroker(member.version()) ? Optional.empty() : Optional.of(Kind.OLD_PRODUCER);
    }
}
