package io.ringmq.raft;

import io.ringmq.raft.rpc.Introduction;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Introductions without a network: the test says who the other members are and what they tell. */
public final class ToldIntroductions implements Introductions {
    /** The members that run. */
    public final Map<RaftPeer, Introduction> told = new HashMap<>();

    private Introduction own = Introduction.NONE;

    @Override
    public Introduction own() {
        return own;
    }

    @Override
    public void tell(Introduction.Reading reading) {
        own = own.withReading(reading);
    }

    @Override
    public Map<RaftPeer, Introduction> known() {
        return Map.copyOf(told);
    }

    @Override
    public CompletableFuture<Map<RaftPeer, Introduction>> ask() {
        return CompletableFuture.completedFuture(known());
    }
}
