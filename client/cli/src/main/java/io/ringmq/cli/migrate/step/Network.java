package io.ringmq.cli.migrate.step;

import io.ringmq.remoting.protocol.Command;
import java.util.concurrent.CompletableFuture;

/** Sends requests, signed as one user. */
public interface Network {
    /** The answer, whatever its code. It comes or fails within a bounded time; nothing is repeated. */
    CompletableFuture<Command> invoke(String address, Command request);
}
