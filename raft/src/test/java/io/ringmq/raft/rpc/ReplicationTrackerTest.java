package io.ringmq.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.ByteString;
import io.ringmq.raft.Polling;
import io.ringmq.raft.rpc.TransportNodeOptions.EntrySource;
import io.ringmq.raft.stats.GroupStats;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ReplicationTrackerTest {

    private static final AppendEntriesResponse CONSENT =
            AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build();
    private static final AppendEntriesResponse REFUSAL =
            AppendEntriesResponse.newBuilder().setTerm(2).setSuccess(false).build();

    private final List<String> reads = new ArrayList<>();
    private final Queue<Runnable> threads = new ConcurrentLinkedQueue<>();
    private final BlockingLane lane = new BlockingLane(threads::add, 1, 10);
    private long firstInMemory;
    private int completed;
    private long nowMs;
    private final GroupStats stats = GroupStats.startingNow(Clock.systemUTC(), () -> nowMs * 1_000_000, 500);

    private final ReplicationTracker sent = new ReplicationTracker(
            new EntrySource() {
                @Override
                public boolean isInMemory(long index) {
                    return index >= firstInMemory;
                }

                @Override
                public void withReadAhead(long fromIndex, int requests, Runnable sending) {
                    reads.add(requests + " from " + fromIndex);
                    sending.run();
                }
            },
            stats,
            () -> {});

    /** Sends one entry. */
    private ReplicationTracker.Callback send(long index) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setTerm(1)
                .setPrevLogTerm(1)
                .setPrevLogIndex(index - 1)
                .setCommittedIndex(0)
                .setData(ByteString.copyFrom(new byte[1 << 20]))
                .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
                .build();
        ReplicationTracker.Callback callback = sent.track(request, new InvokeCallback() {
            @Override
            public void complete(Object result, Throwable failure) {
                completed++;
            }

            @Override
            public Executor executor() {
                return lane;
            }
        });
        callback.sent();
        return callback;
    }

    @Test
    void responsesOfAFollowerThatKeepsUpCompleteOnTheEventLoop() {
        firstInMemory = 11;
        ReplicationTracker.Callback callback = send(10);
        assertTrue(callback.canCompleteOnEventLoop(CONSENT));
        callback.complete(CONSENT, null);
        assertEquals(List.of(), reads);
        assertEquals(1, completed);
    }

    @Test
    void aResponseThatMayBlockOnTheDiskLeavesTheEventLoop() {
        firstInMemory = 11;
        assertFalse(send(10).canCompleteOnEventLoop(REFUSAL), "the new term is saved");
        assertFalse(send(9).canCompleteOnEventLoop(CONSENT), "entry 10 is read");
        ReplicationTracker.Callback callback = send(10);
        lane.execute(() -> {});
        assertFalse(callback.canCompleteOnEventLoop(CONSENT), "an answer would overtake another");
        threads.remove().run();
        assertTrue(callback.canCompleteOnEventLoop(CONSENT));
    }

    @Test
    void aFollowerThatIsSecondsBehindYieldsToProducers() {
        firstInMemory = 100;
        stats.appends().stored(200);
        nowMs = 999;
        stats.oldData().producing();
        stats.committed(0, 1);
        send(10).complete(CONSENT, null);
        send(11).complete(CONSENT, null);
        assertEquals(2, completed);

        nowMs++;
        send(12).complete(CONSENT, null);
        send(13).complete(CONSENT, null);
        assertEquals(3, completed);
        Polling.until("the pause has ended", () -> !threads.isEmpty());
        threads.remove().run();
        assertEquals(4, completed);
    }

    @Test
    void aWindowIsFullUntilARequestSucceedsOrFails() {
        long windowBytes = 4 << 20;
        ReplicationTracker.Callback first = send(10);
        ReplicationTracker.Callback second = send(11);
        assertFalse(sent.isWindowFull(1), "two requests may have any size");
        send(12);
        assertFalse(sent.isWindowFull(windowBytes));
        send(13);
        assertTrue(sent.isWindowFull(windowBytes));

        first.complete(CONSENT, null);
        assertFalse(sent.isWindowFull(windowBytes));
        send(14);
        assertTrue(sent.isWindowFull(windowBytes));
        second.complete(null, new TimeoutException());
        assertFalse(sent.isWindowFull(windowBytes));
    }

    @Test
    void twoRequestsAreKeptInFlightWhileReadingFromDisk() {
        firstInMemory = 100;
        send(10).complete(CONSENT, null);
        ReplicationTracker.Callback first = send(11);
        ReplicationTracker.Callback second = send(12);
        ReplicationTracker.Callback third = send(13);
        first.complete(CONSENT, null);
        second.complete(CONSENT, null);
        third.complete(REFUSAL, null);
        assertEquals(List.of("2 from 11", "0 from 14", "1 from 14"), reads);
        assertEquals(4, completed);
    }
}
