package io.ringmq.cli.migrate.decision;

import io.ringmq.remoting.body.ClientBodies.ClientConnection;
import io.ringmq.remoting.body.MessageQueue;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group with connected clients.
 *
 * @param clients by client id
 * @param topics those it subscribes to
 * @param pulls whether the application pulls by itself, and so may keep its own offsets
 * @param orderly whether it consumes in order; empty if none of its clients has answered
 * @param broadcast of a broadcasting group the queues of each client that has answered, with its offsets; null for other groups
 */
public record RunningGroup(
        String name,
        Map<String, ClientConnection> clients,
        Set<String> topics,
        boolean pulls,
        Optional<Boolean> orderly,
        @Nullable Map<String, Map<MessageQueue, Long>> broadcast) {}
