package io.ringmq.raft.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import io.ringmq.raft.rpc.TransportNodeOptions.EntrySupply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class EntriesSentTest {

    private static final AppendEntriesResponse CONSENT =
            AppendEntriesResponse.newBuilder().setTerm(1).setSuccess(true).build();
    private static final AppendEntriesResponse REFUSAL =
            AppendEntriesResponse.newBuilder().setTerm(2).setSuccess(false).build();

    private final List<String> reads = new ArrayList<>();
    private final ArrayDeque<Runnable> threads = new ArrayDeque<>();
    private final WaitingLane lane = new WaitingLane(threads::add, 1, 10);
    private long firstInMemory;
    private int completed;

    private final EntriesSent sent = new EntriesSent(
            new EntrySupply() {
                @Override
                public boolean isAtHand(long index) {
                    return index >= firstInMemory;
                }

                @Override
                public void readingAhead(long fromIndex, int requests, Runnable sending) {
                    reads.add(requests + " from " + fromIndex);
                    sending.run();
                }
            },
            () -> {});

    /** Sends one entry. */
    private EntriesSent.Callback send(long index) {
        AppendEntriesRequest request = AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a:1")
                .setPeerId("b:1")
                .setTerm(1)
                .setPrevLogTerm(1)
                .setPrevLogIndex(index - 1)
                .setCommittedIndex(0)
                .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
                .build();
        EntriesSent.Callback callback = sent.with(request, new InvokeCallback() {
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
    void answersOfAFollowerThatKeepsUpAreTakenAtOnce() {
        firstInMemory = 11;
        EntriesSent.Callback callback = send(10);
        assertTrue(callback.isPrompt(CONSENT));
        callback.complete(CONSENT, null);
        assertEquals(List.of(), reads);
        assertEquals(1, completed);
    }

    @Test
    void whatMayWaitForTheDiskIsNotPrompt() {
        firstInMemory = 11;
        assertFalse(send(10).isPrompt(REFUSAL), "the new term is saved");
        assertFalse(send(9).isPrompt(CONSENT), "entry 10 is read");
        EntriesSent.Callback callback = send(10);
        lane.execute(() -> {});
        assertFalse(callback.isPrompt(CONSENT), "an answer would overtake another");
        threads.remove().run();
        assertTrue(callback.isPrompt(CONSENT));
    }

    @Test
    void twoRequestsAreKeptUnderWayFromTheDisk() {
        firstInMemory = 100;
        send(10).complete(CONSENT, null);
        EntriesSent.Callback first = send(11);
        EntriesSent.Callback second = send(12);
        EntriesSent.Callback third = send(13);
        first.complete(CONSENT, null);
        second.complete(CONSENT, null);
        third.complete(REFUSAL, null);
        assertEquals(List.of("2 from 11", "0 from 14", "1 from 14"), reads);
        assertEquals(4, completed);
    }
}
