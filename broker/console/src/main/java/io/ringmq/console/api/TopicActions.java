package io.ringmq.console.api;

import static java.util.Objects.requireNonNullElse;

import io.ringmq.admin.move.ResizeStep;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.body.RouteBodies.Permissions;
import io.ringmq.remoting.body.TopicBodies.TopicConfig;
import io.ringmq.remoting.cluster.BacklogRules;
import io.ringmq.remoting.cluster.Reply;
import io.ringmq.remoting.cluster.TopicRules;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.message.TopicSizeLimit;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.server.value.Limits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The endpoints that create, change and delete topics, by the {@link TopicRules}. */
final class TopicActions {
    private static final String DEDUPLICATION = "deduplication";
    private static final String LITE_EXPIRATION = "liteExpirationMinutes";

    /** The settings of a topic in a ring. */
    record Config(
            String ring,
            int readQueues,
            int writeQueues,
            boolean readable,
            boolean writable,
            boolean deduplication,
            Map<String, String> attributes) {
        static Config of(String ring, TopicConfig topic) {
            return new Config(
                    ring,
                    topic.readQueueNums(),
                    topic.writeQueueNums(),
                    Permissions.isReadable(topic.perm()),
                    Permissions.isWritable(topic.perm()),
                    Boolean.parseBoolean(topic.attributes().get(DEDUPLICATION)),
                    new TreeMap<>(topic.attributes()));
        }
    }

    private TopicActions() {}

    static List<Config> config(RequestScopedClient client, Parameters params) {
        String name = params.topic("name");
        return client
                .requireFound(
                        client.queryLeaders(client.ringNames(), ring -> TopicRules.get(name), TopicConfig::decode),
                        "topic",
                        name)
                .entrySet()
                .stream()
                .map(ring -> Config.of(ring.getKey(), ring.getValue()))
                .toList();
    }

    static ClusterChange create(RequestScopedClient client, Parameters params) {
        String name = params.topic("name");
        UnaryOperator<TopicConfig> options = params.flag("lite")
                ? asParent(client, params)
                : options(params, params.optionalInteger("queues", 1, TopicRules.MAX_QUEUES));
        if (!params.flag("lite") && params.has(LITE_EXPIRATION)) {
            throw ApiException.badParameter(LITE_EXPIRATION, "is for a parent of lite topics; add lite");
        }
        Creation creation = Creation.read(client, params, "topic", name, TopicRules.get(name));
        requireNoFailure(creation.remaining());
        List<TopicConfig> existing = creation.settings(TopicConfig::decode);
        Optional<Command> request;
        try {
            request = TopicRules.create(name, existing, options, other -> creation.conflict());
        } catch (IllegalArgumentException e) {
            throw ApiException.refused(e.getMessage());
        }
        requireNoHomeElsewhere(client, params, name);
        if (request.isPresent()) {
            requireExtensible(client, name, creation);
        }
        return creation.createInRemainingRings(request.orElseThrow(() -> ApiException.exists("topic", name)));
    }

    /** Returns the options of a parent of lite topics, which has one queue in one ring. */
    private static UnaryOperator<TopicConfig> asParent(RequestScopedClient client, Parameters params) {
        if (ClusterChange.targets(client, params).size() > 1) {
            throw ApiException.badParameter("rings", "must name one ring for a parent of lite topics");
        }
        UnaryOperator<TopicConfig> options = options(params, params.integer("queues", 1, 1, 1));
        long minutes = params.has(LITE_EXPIRATION)
                ? params.duration(LITE_EXPIRATION, TimeUnit.MINUTES, 1, LiteTopics.MAX_EXPIRATION_MINUTES)
                : 0;
        return current -> {
            TopicConfig topic = options.apply(current);
            Map<String, String> attributes = new TreeMap<>(topic.attributes());
            attributes.put(LiteTopics.TYPE_ATTRIBUTE, LiteTopics.TYPE);
            if (minutes > 0) {
                attributes.put(LiteTopics.EXPIRATION, Long.toString(minutes));
            }
            return TopicRules.with(topic, 1, 1, true, true, attributes);
        };
    }

    /** Fails if a ring that has a topic says that a further one would reorder its keys. */
    private static void requireExtensible(RequestScopedClient client, String name, Creation creation) {
        List<String> others = client.ringNames().stream()
                .filter(ring -> !creation.remaining().containsKey(ring))
                .toList();
        for (Reply reply : ClusterChange.sendToLeaders(client, others, ring -> TopicRules.validateExtension(name))
                .values()) {
            if (reply.code() == ResponseCode.INVALID_PARAMETER) {
                throw ApiException.refused(reply.remark());
            }
        }
    }

    /** The name may be that of a table or a parent in a ring that was not chosen, so those rings must respond too. */
    private static void requireNoHomeElsewhere(RequestScopedClient client, Parameters params, String name) {
        List<String> others = new ArrayList<>(client.ringNames());
        others.removeAll(ClusterChange.targets(client, params));
        client.queryLeaders(others, ring -> TopicRules.get(name), TopicConfig::decode)
                .forEach((ring, config) -> {
                    if (TopicRules.needsOneRing(config)) {
                        throw ApiException.refused(TopicRules.belongsIn(ring, name));
                    }
                });
        client.requireComplete();
    }

    /** Changes a topic whose order {@link TopicResizes} has seen to. */
    static BacklogSummary.Change change(RequestScopedClient client, Parameters params) {
        String name = params.topic("name");
        UnaryOperator<TopicConfig> options = options(params, null);
        Map<String, Reply> rings = ClusterChange.sendToTargets(client, params, TopicRules.get(name));
        if (rings.values().removeIf(Reply::isNotFound) && rings.isEmpty()) {
            throw client.topology().notFound("topic", name);
        }
        BacklogSummary lost = backlogsOfChange(client, rings, options);
        return lost.droppedBy(ClusterChange.readModifyWrite(client, rings, before -> {
            TopicConfig current = TopicConfig.decode(before.body());
            try {
                return TopicRules.ignoringOrder(TopicRules.change(current, options));
            } catch (IllegalArgumentException e) {
                throw ApiException.refused(e.getMessage());
            }
        }));
    }

    /** Returns what a change would do in the rings that have the topic. Fails if one of them would refuse it. */
    static List<ResizeStep.Edit> edits(RequestScopedClient client, Parameters params) {
        String name = params.topic("name");
        UnaryOperator<TopicConfig> options = options(params, null);
        Map<String, Reply> rings = ClusterChange.sendToTargets(client, params, TopicRules.get(name));
        requireNoFailure(rings);
        requireAccepted(client, rings, options);
        return rings.entrySet().stream()
                .filter(ring -> ring.getValue().succeeded())
                .map(ring -> {
                    TopicConfig before = TopicConfig.decode(ring.getValue().body());
                    return new ResizeStep.Edit(name, ring.getKey(), before, options.apply(before));
                })
                .toList();
    }

    /** Returns what a purge or a change would drop or, without any parameter of these, a deletion. */
    static BacklogSummary backlogs(RequestScopedClient client, Parameters params) {
        String name = params.topic("name");
        if (params.flag("purge")) {
            return StorageEndpoints.backlogsOfPurge(client, client.ringNames(), name);
        }
        if (Stream.of("readQueues", "retention", "sizeLimit", "dropOldest").noneMatch(params::has)) {
            return BacklogSummary.ofTopic(client, client.ringNames(), name);
        }
        UnaryOperator<TopicConfig> options = options(params, null);
        Map<String, Reply> rings = ClusterChange.sendToTargets(client, params, TopicRules.get(name));
        requireNoFailure(rings);
        validate(client, rings, options);
        return backlogsOfChange(client, rings, options);
    }

    /** Fails if a ring would refuse a change. A preview has no parameter for the write queues, so they follow the read queues. */
    private static void validate(
            RequestScopedClient client, Map<String, Reply> configs, UnaryOperator<TopicConfig> options) {
        UnaryOperator<TopicConfig> previewed = current -> {
            TopicConfig after = options.apply(current);
            return TopicRules.with(
                    after,
                    after.readQueueNums(),
                    after.readQueueNums() == current.readQueueNums() ? after.writeQueueNums() : after.readQueueNums(),
                    Permissions.isReadable(after.perm()),
                    Permissions.isWritable(after.perm()),
                    after.attributes());
        };
        requireAccepted(client, configs, previewed);
    }

    private static void requireAccepted(
            RequestScopedClient client, Map<String, Reply> configs, UnaryOperator<TopicConfig> options) {
        Map<String, Command> requests = new TreeMap<>();
        try {
            configs.forEach((ring, reply) -> {
                if (reply.succeeded()) {
                    requests.put(
                            ring,
                            TopicRules.ignoringOrder(TopicRules.validate(TopicConfig.decode(reply.body()), options)));
                }
            });
        } catch (IllegalArgumentException e) {
            throw ApiException.refused(e.getMessage());
        }
        requireNoFailure(ClusterChange.sendToLeaders(client, requests.keySet(), requests::get));
    }

    private static void requireNoFailure(Map<String, Reply> replies) {
        replies.forEach((ring, reply) -> {
            if (!reply.succeeded() && !reply.isNotFound()) {
                throw ApiException.of(reply);
            }
        });
    }

    private static BacklogSummary backlogsOfChange(
            RequestScopedClient client, Map<String, Reply> configs, UnaryOperator<TopicConfig> options) {
        return BacklogSummary.read(
                client,
                configs.keySet(),
                ring -> Stream.ofNullable(configs.get(ring))
                        .filter(Reply::succeeded)
                        .map(reply -> TopicConfig.decode(reply.body()))
                        .flatMap(before -> BacklogRules.ofChange(before, options.apply(before)).stream())
                        .toList());
    }

    /**
     * Returns the change that the parameters ask for. It keeps every setting that they omit.
     *
     * @param queues the default for both numbers of queues
     */
    private static UnaryOperator<TopicConfig> options(Parameters params, @Nullable Integer queues) {
        Integer readQueues = params.optionalInteger("readQueues", 1, TopicRules.MAX_QUEUES);
        Integer writeQueues = params.optionalInteger("writeQueues", 1, TopicRules.MAX_QUEUES);
        Boolean readable = params.optionalFlag("readable");
        Boolean writable = params.optionalFlag("writable");
        Boolean deduplication = params.optionalFlag(DEDUPLICATION);
        UnaryOperator<Map<String, String>> retention = retention(params);
        Consumer<Map<String, String>> sizeLimit = sizeLimit(params);
        return current -> {
            Map<String, String> attributes = new TreeMap<>(retention.apply(current.attributes()));
            sizeLimit.accept(attributes);
            if (deduplication != null && deduplication != Boolean.parseBoolean(attributes.get(DEDUPLICATION))) {
                attributes.compute(DEDUPLICATION, (name, before) -> deduplication ? "true" : null);
            }
            return TopicRules.with(
                    current,
                    requireNonNullElse(readQueues, requireNonNullElse(queues, current.readQueueNums())),
                    requireNonNullElse(writeQueues, requireNonNullElse(queues, current.writeQueueNums())),
                    requireNonNullElse(readable, Permissions.isReadable(current.perm())),
                    requireNonNullElse(writable, Permissions.isWritable(current.perm())),
                    attributes);
        };
    }

    private static UnaryOperator<Map<String, String>> retention(Parameters params) {
        String period = params.text("retention", "");
        if (period.isEmpty()) {
            return attributes -> attributes;
        }
        try {
            String text = Limits.retention(period)
                    .map(own -> TopicRetention.format(own.toMillis()))
                    .orElse(null);
            return attributes -> TopicRetention.with(attributes, text);
        } catch (IllegalArgumentException e) {
            throw ApiException.refused(e.getMessage()).about("retention");
        }
    }

    private static Consumer<Map<String, String>> sizeLimit(Parameters params) {
        Boolean dropOldest = params.optionalFlag("dropOldest");
        String size = params.text("sizeLimit", "");
        Optional<Long> bytes;
        try {
            bytes = size.isEmpty() ? Optional.empty() : Limits.sizeLimit(size);
        } catch (IllegalArgumentException e) {
            throw ApiException.refused(e.getMessage()).about("sizeLimit");
        }
        return attributes -> {
            if (!size.isEmpty()) {
                attributes.compute(
                        TopicSizeLimit.ATTRIBUTE,
                        (name, before) -> bytes.map(String::valueOf).orElse(null));
            }
            if (Boolean.TRUE.equals(dropOldest)) {
                attributes.put(TopicSizeLimit.WHEN_FULL, TopicSizeLimit.DROP_OLDEST);
            } else if (dropOldest != null || (!size.isEmpty() && bytes.isEmpty())) {
                attributes.remove(TopicSizeLimit.WHEN_FULL);
            }
        };
    }

    static BacklogSummary.Change delete(RequestScopedClient client, Parameters params) {
        String name = params.topic("name");
        BacklogSummary lost = BacklogSummary.ofTopic(client, ClusterChange.targets(client, params), name);
        return lost.droppedBy(ClusterChange.apply(client, params, TopicRules.delete(name)));
    }
}
