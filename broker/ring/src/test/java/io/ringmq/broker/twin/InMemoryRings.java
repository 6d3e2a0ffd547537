package io.ringmq.broker.twin;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.server.explain.Rings;
import io.ringmq.server.explain.Rings.Ring;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A cluster of one ring with one replica, whose requests a function answers at once. */
public record InMemoryRings(Function<Command, Reply> replica) implements Rings {
    public static final String RING = "ring-0";
    private static final String ADDRESS = "127.0.0.1:10911";

    @Override
    public List<Ring> all() {
        return List.of(new Ring(RING, ADDRESS, List.of(ADDRESS)));
    }

    @Override
    public CompletableFuture<Command> invoke(String address, Command request) {
        return CompletableFuture.completedFuture(replica.apply(request).response());
    }
}
