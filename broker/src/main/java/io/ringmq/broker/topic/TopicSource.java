package io.ringmq.broker.topic;

import io.ringmq.broker.feature.Call;
import io.ringmq.broker.feature.Refusal.Reason;
import io.ringmq.broker.feature.RefusedException;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TableSizes;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.topic.Creations.Cause;
import io.ringmq.server.access.Caller;
import io.ringmq.store.record.ProposedRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topics and groups a request is about, or makes up those that RocketMQ creates on first use. What is made up
 * comes with the record that creates it, to be proposed together with the first message. Thread-safe.
 */
public final class TopicSource {
    private static final int READ_WRITE = TopicConfig.READ | TopicConfig.WRITE;

    private final SharedState view;
    private final Creations creations;

    public TopicSource(SharedState view, Creations creations) {
        this.view = view;
        this.creations = creations;
    }

    public Creations creations() {
        return creations;
    }

    /**
     * A topic to send to.
     *
     * @param creations to be proposed in front of the messages: they make the topic if nobody else has meanwhile; none if it
     *     exists
     */
    public record Found(TopicConfig config, List<ProposedRecord> creations) {}

    /** The topic, or null if it does not exist. */
    public @Nullable Found existing(String topic) {
        TopicConfig config = view.topic(topic);
        return config == null ? null : new Found(config, List.of());
    }

    /**
     * The topic of a send. An unknown one is modelled on the topic that the producer names, usually TBW102, if that
     * one may be inherited from: as many queues as the producer asks for and the model has, and its permission.
     *
     * @return null if the topic does not exist and has no model
     * @throws RefusedException if it may not be created
     */
    public @Nullable Found forSend(Call call, String topic, String modelTopic, int wantedQueues) {
        Found existing = existing(topic);
        if (existing != null) {
            return existing;
        }
        TopicConfig model = view.topic(modelTopic);
        if (model == null || !model.inheritable() || model.compacted()) {
            return null;
        }
        int queues = Math.max(0, Math.min(wantedQueues, model.writeQueues()));
        int permission = model.permission() & ~TopicConfig.INHERIT;
        TopicConfig config = new TopicConfig(
                topic, queues, queues, permission, model.filterType(), model.sysFlag(), false, model.attributes());
        return new Found(config, creations.topic(config, Cause.FIRST_USE, call.caller()));
    }

    /** Whether a queue that the topic has may get a message: it is {@linkplain TableSizes#openQueues open}, or had one. */
    public boolean hasRoom(TopicConfig topic, int queueId) {
        return queueId < TableSizes.openQueues(topic) || view.maxOffset(topic.name(), queueId) > 0;
    }

    /** A topic that the leader needs for its own work, with this many queues if it must be created. */
    public Found internal(String topic, int queues) {
        return internal(null, topic, queues);
    }

    /** A topic that the broker needs for a request, such as a retry topic, with this many queues if it must be created. */
    public Found internal(@Nullable Caller caller, String topic, int queues) {
        Found existing = existing(topic);
        if (existing != null) {
            return existing;
        }
        TopicConfig config = TopicConfig.of(topic, queues, READ_WRITE);
        return new Found(config, creations.topic(config, Cause.BROKER, caller));
    }

    /**
     * The group; a default one if it is unknown and groups may be created on first use, else null. Asking for
     * it keeps it from expiring.
     *
     * @throws RefusedException INVALID if no group can have this name
     */
    public @Nullable GroupConfig group(String name) {
        view.idleGroups().used(name);
        GroupConfig config = view.group(name);
        if (config != null) {
            return config;
        }
        return creations.mayBeMadeOnFirstUse(name) ? GroupConfig.of(name) : null;
    }

    /** Refuses with UNKNOWN_GROUP where {@link #group} is null. */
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
