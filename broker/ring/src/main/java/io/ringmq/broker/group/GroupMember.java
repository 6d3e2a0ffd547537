package io.ringmq.broker.group;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.remoting.protocol.Language;
import org.jspecify.annotations.Nullable;

/**
 * One client instance in a group.
 *
 * @param clientId the id that the client chose, unique among its user's clients in the group
 * @param user the user who signed its heartbeat; null without access control
 * @param endpoint its current connection
 * @param version the ordinal of its release
 * @param lastSeenMs the time of its last heartbeat, in milliseconds on the caller's clock
 */
public record GroupMember(
        String clientId,
        @Nullable String user,
        ClientEndpoint endpoint,
        Language language,
        int version,
        long lastSeenMs) {}
