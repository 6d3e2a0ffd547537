package io.ringmq.simulation.cluster;

import io.ringmq.remoting.protocol.Command;
import java.util.concurrent.CompletableFuture;

/** Receives each request that a process writes to a connection, with its result. */
public interface RequestObserver {
    void sent(String address, Command request, CompletableFuture<Command> result);
}
