package io.ringmq.cli.migrate.step;

import io.ringmq.cli.migrate.decision.Catalog;
import io.ringmq.cli.migrate.decision.Leftover;
import io.ringmq.cli.migrate.decision.Leftover.Kind;
import io.ringmq.remoting.body.BrokerBodies.KvTable;
import io.ringmq.remoting.body.ForeignBodies;
import io.ringmq.remoting.body.StatsBodies.QueueOffsets;
import io.ringmq.remoting.message.DelayLevels;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.RequestCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts what an old broker holds outside the topics of applications: timed messages, open transactions and pops in flight. */
final class Waiting {
    private static final String TRANSACTION_GROUP = "CID_RMQ_SYS_TRANS";
    private static final String REVIVE_TOPIC = TopicNames.SYSTEM_PREFIX + "REVIVE_LOG_";
    private static final String REVIVE_GROUP = "CID_RMQ_SYS_REVIVE_GROUP";

    /** The tag of the record of a pop; those of its acknowledgements have others. */
    private static final String CHECKPOINT = "ck";

    /** The most messages that are read of one of the broker's own queues. Those beyond count as waiting. */
    private static final int MAX_READ = 10_000;

    private static final int PAGE = 256;
    private static final long DEFAULT_MAX_DELAY_SECONDS = TimeUnit.DAYS.toSeconds(3);

    private final Broker broker;
    private final Catalog catalog;
    private final long nowMs;
    private final List<Leftover> left = new ArrayList<>();
    private long stored;

    /** Of the timer's messages, those that were seen and wait. */
    private long timersSeen;

    private long popRecordsSeen;
    private long checkpointsSeen;
    private long lastDueMs;

    Waiting(Broker broker, Catalog catalog, long nowMs) {
        this.broker = broker;
        this.catalog = catalog;
        this.nowMs = nowMs;
        countTransactions();
        countDelayLevels();
        if (catalog.version() >= Broker.V5_0_0) {
            countTimers();
            countRevivals();
        }
    }

    List<Leftover> left() {
        return left;
    }

    /** A sum that grows with every message in these queues. */
    long stored() {
        return stored;
    }

    /** The broker moves its offset only when it checks, so transactions count until the check after their end. */
    private void countTransactions() {
        long done = catalog.committed(TopicNames.HALF, TRANSACTION_GROUP).getOrDefault(0, 0L);
        add(Kind.TRANSACTIONS, behind(broker.range(TopicNames.HALF, 0), done), null);
    }

    private void countDelayLevels() {
        Map<Integer, Long> delivered = ForeignBodies.delayOffsets(
                broker.ask(RequestCode.GET_ALL_DELAY_OFFSET).body());
        Map<Integer, QueueOffsets> queues =
                broker.queues(catalog, List.of(TopicNames.SCHEDULE)).getOrDefault(TopicNames.SCHEDULE, Map.of());
        List<String> levels = List.of(catalog.settings()
                .getOrDefault("messageDelayLevel", DelayLevels.DEFAULT)
                .split(" +"));
        for (int queueId = 0; queueId < levels.size(); queueId++) {
            QueueOffsets queue =
                    queues.containsKey(queueId) ? queues.get(queueId) : broker.range(TopicNames.SCHEDULE, queueId);
            long count = behind(queue, delivered.getOrDefault(queueId + 1, 0L));
            if (count > 0) {
                long lastStoredMs = queue.lastUpdateTimestampMs() > 0 ? queue.lastUpdateTimestampMs() : nowMs;
                add(
                        Kind.TIMED,
                        count,
                        Instant.ofEpochMilli(lastStoredMs
                                + DelayLevels.parse(levels.get(queueId)).delayMs(1)));
            }
        }
    }

    /** The broker tells how many wait. What they are and when they are due is in the messages, of which the newest are read. */
    private void countTimers() {
        Map<String, String> figures = KvTable.decode(
                        broker.ask(RequestCode.GET_BROKER_RUNTIME_INFO).body())
                .table();
        long total = Math.max(0, number(figures.get("timerCongestNum"), 0))
                + Math.max(0, number(figures.get("timerOffsetBehind"), 0));
        QueueOffsets queue = broker.range(TopicNames.TIMER, 0);
        stored += queue.maxOffset();
        long first = catalog.topics().containsKey(TopicNames.TIMER)
                ? Math.max(queue.minOffset(), queue.maxOffset() - MAX_READ)
                : queue.maxOffset();
        long end = queue.maxOffset();
        for (; end > first && timersSeen < total; end -= PAGE) {
            broker.read(TopicNames.TIMER, 0, Math.max(first, end - PAGE), end, this::see);
        }
        if (timersSeen < total && first > queue.minOffset()) {
            lastDueMs = nowMs
                    + TimeUnit.SECONDS.toMillis(
                            number(catalog.settings().get("timerMaxDelaySec"), DEFAULT_MAX_DELAY_SECONDS));
        }
        long timed = Math.max(total, timersSeen) - popRecordsSeen;
        add(Kind.TIMED, timed, Instant.ofEpochMilli(Math.max(lastDueMs, nowMs)));
        // By another clock, records that the broker has delivered look as if they waited. They must not hide one that
        // does.
        add(Kind.POPS, popRecordsSeen > 0 ? Math.max(1, checkpointsSeen) : 0, null);
    }

    private void see(WireMessage message) {
        long dueMs = number(MessageProperties.find(message.properties(), PropertyNames.TIMER_OUT_MS), 0);
        if (dueMs < nowMs) {
            return;
        }
        timersSeen++;
        if (String.valueOf(MessageProperties.find(message.properties(), PropertyNames.REAL_TOPIC))
                .startsWith(REVIVE_TOPIC)) {
            popRecordsSeen++;
            checkpointsSeen += isCheckpoint(message) ? 1 : 0;
        } else {
            lastDueMs = Math.max(lastDueMs, dueMs);
        }
    }

    /** The broker's offset names the last pop that it has dealt with. Acknowledgements stay behind that for good. */
    private void countRevivals() {
        String topic = REVIVE_TOPIC + catalog.cluster();
        broker.queues(catalog, List.of(topic)).getOrDefault(topic, Map.of()).forEach((queueId, queue) -> {
            long from = Math.max(
                    queue.minOffset(), catalog.committed(topic, REVIVE_GROUP).getOrDefault(queueId, -1L) + 1);
            long to = Math.min(queue.maxOffset(), from + MAX_READ);
            LongAdder pops = new LongAdder();
            broker.read(topic, queueId, from, to, message -> pops.add(isCheckpoint(message) ? 1 : 0));
            add(Kind.POPS, pops.sum() + behind(queue, to), null);
        });
    }

    private static boolean isCheckpoint(WireMessage message) {
        return CHECKPOINT.equals(MessageProperties.find(message.properties(), PropertyNames.TAGS));
    }

    private long behind(QueueOffsets queue, long offset) {
        stored += queue.maxOffset();
        return Math.max(0, queue.maxOffset() - Math.max(offset, queue.minOffset()));
    }

    /** One row for each kind. */
    private void add(Kind kind, long count, @Nullable Instant lastDue) {
        if (count <= 0) {
            return;
        }
        Leftover known = left.stream()
                .filter(one -> one.kind() == kind)
                .findFirst()
                .orElse(Leftover.of(kind, broker.name(), 0, null));
        left.remove(known);
        Instant knownDue = known.lastDue();
        left.add(Leftover.of(
                kind,
                broker.name(),
                known.count() + count,
                knownDue != null && (lastDue == null || knownDue.isAfter(lastDue)) ? knownDue : lastDue));
    }

    private static long number(@Nullable String text, long ifNone) {
        return text != null && text.matches("-?\\d{1,18}") ? Long.parseLong(text) : ifNone;
    }
}
