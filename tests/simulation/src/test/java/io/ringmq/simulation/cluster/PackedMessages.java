package io.ringmq.simulation.cluster;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.KeptMessages;
import io.ringmq.broker.state.LocalPacks;
import io.ringmq.broker.state.RetainedTopic;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.store.queue.QueueEntry;
import io.ringmq.store.queue.QueueIndex;
import io.ringmq.store.state.StateStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Compares the index and the packs of any state of a ring with the committed log. It reports no damage to the replica. */
public final class PackedMessages {
    /** A queue of a topic that has not been deleted since. */
    public record Queue(int topicId, int id) {}

    /** A message that a replica must have, and what is wrong with it. */
    public record Unreadable(String topic, int queueId, long offset, String why) {}

    /** The offsets before which some replica has deleted messages by itself, below feature level 6. */
    public final Map<Queue, Long> deletedBeforeUpgrade = new HashMap<>();

    /** Whether a fault has damaged a pack, or a replica may have discarded its packs to make room for a copy. */
    public boolean mayBeDamaged;

    private final CommittedLog log;

    PackedMessages(CommittedLog log) {
        this.log = log;
    }

    /** Returns a message that a running replica has neither in its log nor in a pack, or null. */
    public @Nullable Unreadable unreadable(Replica replica) {
        Ring running = Objects.requireNonNull(replica.ring());
        return unreadable((SharedState) running.view(), replica.state(), replica.logStart());
    }

    /** Returns a message that a replica with these files would lack, or null. */
    public @Nullable Unreadable unreadable(ReplicaImage image) {
        return unreadable(
                SharedState.load(image.state()), image.state(), image.logStart().endOffset());
    }

    private @Nullable Unreadable unreadable(SharedState state, StateStore store, long logStart) {
        QueueIndex index = new QueueIndex(store);
        for (TopicConfig config : logStart == 0 ? List.<TopicConfig>of() : state.topics()) {
            String name = config.name();
            int topicId = Objects.requireNonNull(state.find(name)).id();
            RetainedTopic retained = state.archive().topic(name);
            for (int id : state.usedQueues(name)) {
                long from = LongStream.of(
                                state.queues().start(name, id),
                                retained == null ? 0 : retained.archivedEnd(id),
                                deletedBeforeUpgrade.getOrDefault(new Queue(topicId, id), 0L))
                        .reduce(0, Math::max);
                long count = state.maxOffset(name, id) - from;
                List<QueueEntry> entries = count > 0 ? index.read(topicId, id, from, (int) count) : List.of();
                Unreadable found = entries.size() < count
                        ? new Unreadable(name, id, from, "the index lacks it")
                        : unreadable(state, name, id, entries, logStart);
                if (found == null && state.kept(name, id) != null) {
                    found = unreadable(state, name, id, kept(Objects.requireNonNull(state.kept(name, id))), logStart);
                }
                if (found != null) {
                    return found;
                }
            }
        }
        return null;
    }

    private @Nullable Unreadable unreadable(
            SharedState state, String topic, int queueId, List<QueueEntry> entries, long logStart) {
        LocalPacks packs = state.packs();
        long offset = 0;
        try (LocalPacks.Reader reader = packs.reader()) {
            for (QueueEntry entry : entries) {
                offset = entry.queueOffset();
                long position = entry.physicalOffset();
                if (position >= logStart) {
                    break;
                }
                ByteBuffer message = position < packs.firstPosition(logStart) ? null : reader.message(position);
                if (message == null) {
                    throw new IOException("neither the log nor a pack has it");
                }
                if (!message.equals(log.message(entry))) {
                    throw new AssertionError("a pack has changed offset " + offset + " of " + topic + "/" + queueId);
                }
                requireKey(state, topic, MessageLayout.read(message), position);
            }
            return null;
        } catch (IOException e) {
            return new Unreadable(topic, queueId, offset, String.valueOf(e.getMessage()));
        }
    }

    private static List<QueueEntry> kept(KeptMessages kept) {
        return kept.read(kept.floor(), kept.start(), Integer.MAX_VALUE);
    }

    private static void requireKey(SharedState state, String topic, WireMessage message, long position) {
        String id = MessageProperties.find(message.properties(), "UNIQ_KEY");
        if (id != null
                && state.messagesWithKey(topic, id, Long.MIN_VALUE, Long.MAX_VALUE, position + 1, 1).stream()
                        .noneMatch(found -> found.physicalOffset() == position)) {
            throw new AssertionError("the key index lacks " + id + " of " + topic + ", which is in a pack");
        }
    }
}
