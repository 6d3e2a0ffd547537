package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Catalog;
import io.ringmq.cli.migrate.decision.Inventory;
import io.ringmq.cli.migrate.decision.Leftover;
import io.ringmq.cli.migrate.decision.Leftover.Kind;
import io.ringmq.cli.migrate.decision.Placement;
import io.ringmq.cli.session.CommandException;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.StatsBodies.QueueOffsets;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.SysFlags;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The dead letters of the old brokers that no ring has yet. Each copy names its origin, and they are sent one after the other, so the
 * rings' dead-letter topics tell where to go on.
 */
final class DeadLetters {
    /** The property of a copy: {@code BROKER:QUEUE:OFFSET}. */
    private static final String ORIGIN = "MIGRATED_FROM";

    private static final Pattern MARK = Pattern.compile("(.+:\\d+):(\\d{1,18})");

    /** These would make a ring delay the copy, or take it for a half message. */
    private static final Set<String> DROPPED =
            Set.of(PropertyNames.DELAY, PropertyNames.TRAN_MSG, PropertyNames.PGROUP);

    private final Survey survey;
    private final List<Rest> rests = new ArrayList<>();

    private record Rest(Broker broker, String topic, int queueId, long from, long to) {
        String group() {
            return topic.substring(TopicNames.DLQ_PREFIX.length());
        }
    }

    /** A dead-letter topic that an application consumes is drained like any topic, and not copied. */
    DeadLetters(Survey survey) {
        this.survey = survey;
        Inventory inventory = survey.inventory();
        Map<String, Map<String, Long>> copied = new HashMap<>();
        for (Catalog catalog : inventory.old()) {
            Broker broker = survey.brokers().named(catalog.name());
            List<String> topics = catalog.topics().keySet().stream()
                    .filter(topic -> TopicNames.isDeadLetter(topic)
                            && inventory.readers(topic).isEmpty())
                    .filter(topic ->
                            !inventory.choices().abandons(topic, topic.substring(TopicNames.DLQ_PREFIX.length())))
                    .toList();
            broker.queues(catalog, topics)
                    .forEach((topic, queues) -> queues.forEach((queueId, queue) -> {
                        if (queue.maxOffset() > queue.minOffset()) {
                            long next = copied.computeIfAbsent(topic, this::lastCopies)
                                            .getOrDefault(broker.name() + ":" + queueId, -1L)
                                    + 1;
                            rests.add(new Rest(
                                    broker, topic, queueId, Math.max(next, queue.minOffset()), queue.maxOffset()));
                        }
                    }));
        }
        rests.removeIf(rest -> rest.from() >= rest.to());
    }

    List<Leftover> left() {
        return rests.stream()
                .map(rest -> new Leftover(
                        Kind.DEAD_LETTERS,
                        rest.broker().name(),
                        rest.topic(),
                        rest.group(),
                        rest.to() - rest.from(),
                        null))
                .toList();
    }

    /** @param copied is called for each */
    void copy(Runnable copied) {
        List<Catalog> rings = survey.inventory().rings();
        Set<String> prepared = survey.inventory().groups().keySet();
        for (Rest rest : rests) {
            Catalog catalog = rings.get(Math.floorMod(rest.group().hashCode(), rings.size()));
            Server ring = survey.brokers().named(catalog.name()).master();
            try {
                if (!catalog.groups().containsKey(rest.group()) && !prepared.contains(rest.group())) {
                    ring.ask(Broker.putGroups(List.of(SubscriptionGroupBody.defaults(rest.group()))));
                }
                makeReadable(rest);
                rest.broker().read(rest.topic(), rest.queueId(), rest.from(), rest.to(), message -> {
                    ring.ask(send(rest, message));
                    copied.run();
                });
            } catch (CommandException e) {
                throw new CommandException(
                        "the dead letters of group " + rest.group()
                                + " are not all copied (--abandon leaves them behind): " + e.getMessage(),
                        e);
            }
        }
    }

    /** Before 4.9 RocketMQ makes dead-letter topics that can only be written. */
    private void makeReadable(Rest rest) {
        TopicConfig topic = survey.inventory()
                .placement(rest.topic())
                .old()
                .get(rest.broker().name());
        if (topic != null && !Permissions.isReadable(topic.perm())) {
            rest.broker()
                    .master()
                    .ask(Broker.putTopic(Placement.changed(topic, topic.perm() | Permissions.READ, Map.of())));
        }
    }

    /** As a retry that has had its attempts: that way the ring keeps the name of the topic that the message came from. */
    private static Command send(Rest rest, WireMessage message) {
        Map<String, String> properties = new LinkedHashMap<>(MessageProperties.parse(message.properties()));
        properties.keySet().removeIf(name -> DROPPED.contains(name) || name.startsWith("TIMER_"));
        properties.put(ORIGIN, rest.broker().name() + ":" + rest.queueId() + ":" + message.queueOffset());
        SendMessageHeader header = new SendMessageHeader(
                rest.group(),
                TopicNames.retry(rest.group()),
                TopicNames.AUTO_CREATE_TEMPLATE,
                1,
                0,
                message.sysFlag() & (SysFlags.COMPRESSED | SysFlags.COMPRESSION_TYPE_MASK | SysFlags.MULTI_TAGS),
                message.bornTimestampMs(),
                message.flag(),
                MessageProperties.encode(properties),
                Math.max(1, message.reconsumeTimes()),
                false,
                0,
                false);
        return Command.request(RequestCode.SEND_MESSAGE_V2, header).withBody(message.body());
    }

    /** By {@code BROKER:QUEUE}, the last offset that has a copy. */
    private Map<String, Long> lastCopies(String topic) {
        Map<String, Long> last = new HashMap<>();
        for (Catalog catalog : survey.inventory().rings()) {
            if (catalog.topics().containsKey(topic)) {
                Broker ring = survey.brokers().named(catalog.name());
                QueueOffsets queue = ring.range(topic, 0);
                ring.read(topic, 0, queue.minOffset(), queue.maxOffset(), message -> {
                    Matcher mark = MARK.matcher(String.valueOf(MessageProperties.find(message.properties(), ORIGIN)));
                    if (mark.matches()) {
                        last.merge(mark.group(1), Long.parseLong(mark.group(2)), Math::max);
                    }
                });
            }
        }
        return last;
    }
}
