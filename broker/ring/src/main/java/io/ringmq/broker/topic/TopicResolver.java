package io.ringmq.broker.topic;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.state.CatalogSizes;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.topic.CreationPolicy.Cause;
import io.ringmq.remoting.cluster.RingStage;
import io.ringmq.server.access.Caller;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the topics and groups that a request names, and supplies defaults for those that RocketMQ creates on first
 * use. A new topic comes with the records that create it, which are proposed together with its first message.
 * Thread-safe.
 */
public final class TopicResolver {
    private static final int READ_WRITE = TopicConfig.READ | TopicConfig.WRITE;

    private final SharedState view;
    private final CreationPolicy creations;

    public TopicResolver(SharedState view, CreationPolicy creations) {
        this.view = view;
        this.creations = creations;
    }

    public CreationPolicy creations() {
        return creations;
    }

    public RingStage stage() {
        return RingStage.of(view.changedSettings());
    }

    /**
     * A topic to send to.
     *
     * @param creations the records to propose before the messages. They create the topic unless it was created in the
     *     meantime. The list is empty if the topic exists
     */
    public record ResolvedTopic(TopicConfig config, List<ProposedRecord> creations) {}

    /** Returns the topic, or null if it does not exist. */
    public @Nullable ResolvedTopic existing(String topic) {
        TopicConfig config = view.topic(topic);
        return config == null ? null : new ResolvedTopic(config, List.of());
    }

    /**
     * Resolves the topic of a send. An unknown topic is created from the template that the producer names, usually
     * TBW102, if that template is inheritable. It gets the template's permission, and as many queues as the producer
     * requests and the template has.
     *
     * @return null if the topic does not exist and has no template
     * @throws RefusedException if the topic may not be created
     */
    public @Nullable ResolvedTopic forSend(Call call, String topic, String modelTopic, int requestedQueues) {
        ResolvedTopic existing = existing(topic);
        if (existing != null) {
            return existing;
        }
        TopicConfig model = view.topic(modelTopic);
        if (model == null || !model.inheritable() || model.compacted()) {
            return null;
        }
        int queues = Math.max(0, Math.min(requestedQueues, model.writeQueues()));
        int permission = model.permission() & ~TopicConfig.INHERIT;
        TopicConfig config = new TopicConfig(
                topic, queues, queues, permission, model.filterType(), model.sysFlag(), false, model.attributes());
        return new ResolvedTopic(config, creations.topic(config, Cause.FIRST_USE, call.caller()));
    }

    /**
     * Returns whether a queue of the topic may receive a message. It may if its memory is {@linkplain
     * CatalogSizes#reservedQueues reserved} or it has had a message before.
     */
    public boolean mayAppendTo(TopicConfig topic, int queueId) {
        return queueId < CatalogSizes.reservedQueues(topic) || view.maxOffset(topic.name(), queueId) > 0;
    }

    /** Resolves a topic that the leader needs for its own work. If it must be created, it gets this many queues. */
    public ResolvedTopic internal(String topic, int queues) {
        return internal(null, topic, queues);
    }

    /**
     * Resolves a topic that the broker needs for a request, such as a retry topic. If it must be created, it gets this
     * many queues.
     */
    public ResolvedTopic internal(@Nullable Caller caller, String topic, int queues) {
        ResolvedTopic existing = existing(topic);
        if (existing != null) {
            return existing;
        }
        TopicConfig config = TopicConfig.of(topic, queues, READ_WRITE);
        return new ResolvedTopic(config, creations.topic(config, Cause.BROKER, caller));
    }

    /**
     * Returns a group. For an unknown group, returns a default one if groups may be created on first use, and null
     * otherwise. The call counts as activity, which keeps the group from expiring.
     *
     * @throws RefusedException with INVALID if the name is invalid
     */
    public @Nullable GroupConfig group(String name) {
        view.idleGroups().used(name);
        GroupConfig config = view.group(name);
        if (config != null) {
            return config;
        }
        return creations.mayCreateOnFirstUse(name) ? GroupConfig.of(name) : null;
    }

    /** Refuses with UNKNOWN_GROUP if {@link #group} returns null. */
    public void requireGroup(String name) {
        if (group(name) == null) {
            throw noSuchGroup(name);
        }
    }

    static RefusedException noSuchGroup(String name) {
        return new RefusedException(
                Reason.UNKNOWN_GROUP,
                "Group " + name + " does not exist; create it with 'ringmq group create' or 'mqadmin updateSubGroup'");
    }
}
