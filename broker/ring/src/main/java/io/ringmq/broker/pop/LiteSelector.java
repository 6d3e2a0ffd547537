package io.ringmq.broker.pop;

import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.lite.Cursor;
import io.ringmq.broker.lite.LiteGroup;
import io.ringmq.broker.lite.LiteTopic;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.lite.Subscriber;
import io.ringmq.broker.pop.LitePopCommand.Part;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.RingView;
import io.ringmq.remoting.message.LiteTopics;
import io.ringmq.store.queue.QueueEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages of a pop from the lite topics that are ready for its client. A selection claims its lite topic, so
 * that other pops skip it while the take is being replicated. Reads the store. Thread-safe.
 */
final class LiteSelector {
    /** A pop gives up after this many lite topics that it cannot read now. */
    private static final int MAX_FAILURES = 8;

    /** The number of ready lite topics among which it then looks for one in the log. */
    private static final int MAX_SEARCHED = 2_000;

    private final LiteView lite;
    private final RingView view;
    private final Set<Claim> claims = ConcurrentHashMap.newKeySet();

    private record Claim(LiteGroup group, String name) {}

    /**
     * The selection from one lite topic.
     *
     * @param entries the messages, under their offsets in the parent
     * @param subscribers those for whom the lite topic stays ready if the take does not happen
     */
    record Selection(Part part, List<QueueEntry> entries, List<Long> subscribers) {
        int bytes() {
            return entries.stream().mapToInt(QueueEntry::sizeBytes).sum();
        }
    }

    LiteSelector(LiteView lite, RingView view) {
        this.lite = lite;
        this.view = view;
    }

    /** Returns whether a lite topic is ready for a subscriber, and not claimed. */
    boolean hasMore(Subscriber subscriber) {
        return !unclaimed(subscriber, 1).isEmpty();
    }

    private List<String> unclaimed(Subscriber subscriber, int max) {
        return lite.ready(subscriber, max, name -> !claims.contains(new Claim(subscriber.group(), name)));
    }

    /** Ends the claim on a lite topic. */
    void release(LiteGroup group, Selection selection) {
        claims.remove(new Claim(group, selection.part.name()));
    }

    /**
     * Selects messages. A lite topic that fails is skipped, and its failure is thrown only if nothing is selected.
     *
     * @param maxBytes the maximum size of the messages, except that one is always selected
     * @param passedOver receives the subscribers of each lite topic that was claimed in vain
     */
    List<Selection> select(Subscriber subscriber, int maxMessages, int maxBytes, Consumer<List<Long>> passedOver) {
        LiteGroup group = subscriber.group();
        List<RuntimeException> failures = new ArrayList<>(0);
        int candidates = maxMessages + MAX_FAILURES;
        List<Selection> chosen =
                select(group, unclaimed(subscriber, candidates), maxMessages, maxBytes, passedOver, failures);
        if (chosen.isEmpty() && failures.size() == MAX_FAILURES && !(failures.get(0) instanceof ColdReadException)) {
            // Failing lite topics keep their turn, so those that need no archive are further back in the line.
            List<String> inLog = lite.lastReady(subscriber, MAX_SEARCHED).stream()
                    .filter(name -> continuesInLog(group, name))
                    .limit(candidates)
                    .toList();
            chosen = select(group, inLog, maxMessages, maxBytes, passedOver, new ArrayList<>(0));
        }
        if (chosen.isEmpty() && !failures.isEmpty()) {
            throw failures.get(0);
        }
        return chosen;
    }

    private boolean continuesInLog(LiteGroup group, String name) {
        Cursor cursor = lite.topic(group.parent(), name).cursor(group);
        return cursor != null
                && cursor.position() >= view.firstInLog(group.parent().name(), LiteTopics.QUEUE_ID);
    }

    private List<Selection> select(
            LiteGroup group,
            List<String> names,
            int maxMessages,
            int maxBytes,
            Consumer<List<Long>> passedOver,
            List<RuntimeException> failures) {
        List<Selection> chosen = new ArrayList<>();
        int messages = 0;
        int bytes = 0;
        for (String name : names) {
            if (messages >= maxMessages || bytes >= maxBytes || failures.size() == MAX_FAILURES) {
                break;
            }
            Selection selection = claim(group, name, maxMessages - messages, maxBytes - bytes, failures);
            if (selection != null && messages > 0 && selection.bytes() > maxBytes - bytes) {
                // A large message is delivered on its own, by another pop.
                release(group, selection);
                passedOver.accept(selection.subscribers);
                break;
            }
            if (selection != null) {
                chosen.add(selection);
                messages += selection.entries.size();
                bytes += selection.bytes();
            }
        }
        return chosen;
    }

    private @Nullable Selection claim(
            LiteGroup group, String name, int maxMessages, int maxBytes, List<RuntimeException> failures) {
        Claim claim = new Claim(group, name);
        if (!claims.add(claim)) {
            return null;
        }
        Selection selection = null;
        try {
            selection = select(group, lite.topic(group.parent(), name), maxMessages, maxBytes);
        } catch (RuntimeException e) {
            failures.add(e instanceof ColdReadException ? 0 : failures.size(), e);
        }
        if (selection == null) {
            claims.remove(claim);
        }
        return selection;
    }

    private @Nullable Selection select(LiteGroup group, LiteTopic topic, int maxMessages, int maxBytes) {
        Cursor cursor = topic.cursor(group);
        if (cursor == null || !cursor.isReady()) {
            return null;
        }
        List<QueueEntry> entries =
                group.isCurrent(cursor) ? read(group, topic, cursor, maxMessages, maxBytes) : List.of();
        long skipTo = entries.isEmpty() && group.isCurrent(cursor)
                ? firstRemaining(group.parent().name(), topic, cursor)
                : cursor.position();
        List<Long> positions = entries.stream().map(QueueEntry::queueOffset).toList();
        return new Selection(
                new Part(topic.name(), cursor.position(), positions, skipTo), entries, cursor.subscribers());
    }

    /** Returns a position before which the lite topic has no message left from its cursor on. */
    private long firstRemaining(String parent, LiteTopic topic, Cursor cursor) {
        return cursor.offset() < topic.start() + topic.kept()
                ? view.firstWithKept(parent, LiteTopics.QUEUE_ID, cursor.position())
                : view.firstReadable(parent, LiteTopics.QUEUE_ID, cursor.position());
    }

    /** Reads consecutive messages. The batch ends before one that is deleted, or not at hand in the archive. */
    private List<QueueEntry> read(LiteGroup group, LiteTopic topic, Cursor cursor, int maxMessages, int maxBytes) {
        List<QueueEntry> entries = new ArrayList<>();
        long count = Math.min(limit(group, cursor, maxMessages), topic.end() - cursor.offset());
        int bytes = 0;
        for (int i = 0; i < count; i++) {
            long position =
                    i == 0 ? cursor.position() : lite.position(group.parent(), topic.name(), cursor.offset() + i);
            QueueEntry entry;
            try {
                entry = entryAt(view, group.parent().name(), position);
            } catch (RefusedException e) {
                if (i == 0) {
                    throw e;
                }
                break;
            }
            if (entry == null || (i > 0 && bytes + entry.sizeBytes() > maxBytes)) {
                break;
            }
            entries.add(entry);
            bytes += entry.sizeBytes();
        }
        return entries;
    }

    /** Messages that have no retry left form a batch of their own; see {@link PopSelector#limit}. */
    private int limit(LiteGroup group, Cursor cursor, int maxMessages) {
        GroupConfig config = view.group(group.name());
        int maxRetries = Math.max(0, config == null ? GroupConfig.DEFAULT_MAX_RETRIES : config.maxRetries());
        int exhausted = 0;
        while (cursor.deliveries(exhausted) > maxRetries) {
            exhausted++;
        }
        return exhausted > 0 ? Math.min(exhausted, maxMessages) : maxMessages;
    }

    /** Returns a parent's message, or null if retention has deleted it or the position is negative. */
    static @Nullable QueueEntry entryAt(RingView view, String parent, long position) {
        List<QueueEntry> found = view.readWithKept(parent, LiteTopics.QUEUE_ID, position, 1);
        return found.isEmpty() || found.get(0).queueOffset() != position ? null : found.get(0);
    }

    /** Returns a parent's message under its offset in its lite topic. */
    static QueueEntry renumbered(QueueEntry entry, long offset) {
        return new QueueEntry(
                offset,
                entry.physicalOffset(),
                entry.sizeBytes(),
                entry.tagHash(),
                entry.storeTimestampMs(),
                entry.row());
    }
}
