package io.ringmq.broker.retention;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.offset.GroupClient;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.twin.ManualTimer;
import io.ringmq.broker.twin.Reply;
import io.ringmq.raft.SoloRaftGroup;
import io.ringmq.raft.snapshot.Manifest;
import io.ringmq.raft.snapshot.SnapshotException;
import io.ringmq.raft.snapshot.SnapshotLease;
import io.ringmq.raft.snapshot.Snapshots;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.RouteBodies.BrokerData;
import io.ringmq.remoting.body.StorageBody;
import io.ringmq.remoting.header.StorageHeaders;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.store.commitlog.CommitLog;
import io.ringmq.store.disk.MemoryDisk;
import io.ringmq.store.state.MemoryStateStore;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A ring of one on a disk of 40 MiB, with segments of 1 MiB, and snapshots that truncate the log as Raft does. */
final class FillingRing implements AutoCloseable {
    static final long DISK_BYTES = 40 << 20;
    static final long MIB = 1 << 20;

    final ManualTimer timer = new ManualTimer(1_700_000_000_000L);
    TestRing ring;
    MemoryStateStore state = new MemoryStateStore();

    /** What other programs have on the disk. */
    long foreignBytes;

    boolean takesSnapshots = true;

    final List<String> damagedPacks = new ArrayList<>();

    private final MemoryDisk files;
    private final Random random = new Random(1);
    private @Nullable Manifest newest;

    FillingRing() {
        this(new MemoryDisk());
    }

    /** Opens a ring on a log that may have entries. */
    FillingRing(MemoryDisk files) {
        this.files = files;
        ring = open();
        List.of("orders", "clicks").forEach(topic -> ring.createTopic(topic, 2));
    }

    private TestRing open() {
        return onThisDisk(TestRing.archiving(timer, files, state, null));
    }

    private TestRing onThisDisk(TestRing opened) {
        opened.nameservers.brokers = Map.of();
        opened.disk = () -> new DiskUsage(usedBytes(), DISK_BYTES - usedBytes());
        ((SoloRaftGroup) opened.group()).snapshots = new Truncating();
        return opened;
    }

    void restart() {
        ring.close();
        state.flush();
        state = state.crash();
        ring = open();
    }

    /** Loses what the state has not flushed, and applies the log again only after a while without a leader. */
    void crash() {
        ring.close();
        state = state.crash();
        ring = onThisDisk(TestRing.leaderless(timer, files, state));
        settle();
        ((SoloRaftGroup) ring.group()).elect();
    }

    void connectTo(FillingRing other) {
        ring.nameservers.brokers =
                Map.of("ring-0", new BrokerData("DefaultCluster", "ring-0", Map.of(1L, "localhost:2"), null, false));
        ring.peers = (address, request, timeoutMs) ->
                CompletableFuture.completedFuture(other.ring.handle(request).response());
    }

    long usedBytes() {
        return foreignBytes + retention().storedBytes();
    }

    RetentionFeature retention() {
        return ring.ring().retention();
    }

    SharedState view() {
        return ring.parts().shared();
    }

    CommitLog log() {
        return ring.group().log();
    }

    GroupClient group(String name) {
        return new GroupClient(ring, name);
    }

    /** Sends a body that does not compress. */
    Reply trySend(String topic, int queueId, int bytes, String properties) {
        byte[] body = new byte[bytes];
        random.nextBytes(body);
        timer.advance(20);
        return ring.handle(Command.request(RequestCode.SEND_MESSAGE_V2, TestRing.sendHeader(topic, queueId, properties))
                .withBody(body));
    }

    /** Sends messages of 1,000 bytes to queue 0, whose keys are "k" and their offset. */
    void send(String topic, int count) {
        for (int i = 0; i < count; i++) {
            trySend(topic, 0, 1_000, "KEYS\1k" + view().maxOffset(topic, 0) + "\2TAGS\1a\2")
                    .response(ResponseCode.SUCCESS);
        }
    }

    /** Sends to "clicks", whose group keeps up, and runs an action after each MiB. */
    void churn(int mebibytes, Runnable between) {
        for (int i = 1; i <= 32 * mebibytes; i++) {
            trySend("clicks", 0, 32 << 10, "").response(ResponseCode.SUCCESS);
            finish("analytics", "clicks");
            if (i % 32 == 0) {
                between.run();
            }
        }
        settle();
    }

    void churn(int mebibytes) {
        churn(mebibytes, () -> {});
    }

    /** Sends to a topic until that is refused, and returns the text of the refusal. */
    String fill(String topic) {
        for (int i = 0; i < (2 * DISK_BYTES) >> 15; i++) {
            Command response = trySend(topic, 0, 32 << 10, "").response();
            if (response.code() != ResponseCode.SUCCESS) {
                return String.valueOf(response.remark());
            }
        }
        throw new AssertionError("no send to " + topic + " was refused");
    }

    void finish(String group, String topic) {
        group(group).commit(topic, 0, view().maxOffset(topic, 0));
    }

    void heartbeat(String group, String model, String topic) {
        String body = """
   {"clientID": "c-%s", "producerDataSet": [], "consumerDataSet": [{"groupName": "%s", "consumeType": "CONSUME_PASSIVELY",
    "messageModel": "%s", "consumeFromWhere": "CONSUME_FROM_FIRST_OFFSET",
    "subscriptionDataSet": [{"topic": "%s", "subString": "*", "expressionType": "TAG", "subVersion": 1}]}]}""".formatted(group, group, model, topic);
        ring.handle(Command.request(RequestCode.HEART_BEAT, Map.of()).withBody(body.getBytes(StandardCharsets.UTF_8)))
                .response(ResponseCode.SUCCESS);
    }

    void settle() {
        timer.advance(25_000);
    }

    void set(String line) {
        ring.handle(Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                        .withBody(line.getBytes(StandardCharsets.UTF_8)))
                .response(ResponseCode.SUCCESS);
    }

    Reply change(String topic, String attributes) {
        return ring.handle(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicHeader(topic, "TBW102", 2, 2, 6, "SINGLE_TAG", 0, false, attributes));
    }

    /** Returns what a consumer can get of queue 0, as it is on the wire. */
    List<WireMessage> pullAll(String topic) {
        List<WireMessage> all = new ArrayList<>();
        for (long first = view().minOffset(topic, 0); first + all.size() < view().maxOffset(topic, 0); ) {
            all.addAll(TestRing.messages(ring.pull(TestRing.pullHeader(topic, first + all.size(), "*"))
                    .response(ResponseCode.SUCCESS)));
        }
        return all;
    }

    StorageBody storage(@Nullable String topic) {
        return StorageBody.decode(
                ring.handle(RequestCode.DESCRIBE_STORAGE, new StorageHeaders.DescribeStorageHeader(topic))
                        .response(ResponseCode.SUCCESS)
                        .body());
    }

    List<LossBody> lossRows() {
        return LossBody.decodeList(ring.handle(Command.request(RequestCode.LIST_LOSSES, Map.of()))
                .response(ResponseCode.SUCCESS)
                .body());
    }

    List<String> losses() {
        return lossRows().stream()
                .map(loss ->
                        loss.group() + " " + loss.topic() + " " + loss.reason().label() + " " + loss.messages())
                .toList();
    }

    Reply purge(String topic) {
        return ring.handle(
                RequestCode.PURGE_TOPIC,
                new StorageHeaders.PurgeTopicHeader(topic, storage(topic).logEnd()));
    }

    @Override
    public void close() {
        ring.close();
    }

    private final class Truncating implements Snapshots {
        @Override
        public CompletableFuture<Long> take() {
            if (!takesSnapshots) {
                return CompletableFuture.failedFuture(new SnapshotException("no snapshot was taken"));
            }
            state.flush();
            log().truncatePrefix(newest == null ? 0 : newest.index() + 1);
            newest = new Manifest(
                    "ring-0",
                    Objects.requireNonNull(log().pointAfter(log().lastIndex())),
                    state.appliedIndex(),
                    log().startOffset(),
                    new Manifest.Members(List.of(), List.of(), List.of(), List.of()),
                    List.of());
            return CompletableFuture.completedFuture(newest.index());
        }

        @Override
        public @Nullable Manifest newest() {
            return newest;
        }

        @Override
        public @Nullable Instant newestTakenAt() {
            return null;
        }

        @Override
        public List<String> takeDamagedPacks() {
            List<String> names = List.copyOf(damagedPacks);
            damagedPacks.clear();
            return names;
        }

        @Override
        public @Nullable SnapshotLease lease() {
            return null;
        }
    }
}
