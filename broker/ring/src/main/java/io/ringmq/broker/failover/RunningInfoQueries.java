package io.ringmq.broker.failover;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.group.GroupMember;
import io.ringmq.remoting.header.GroupHeaders.GetConsumerRunningInfoHeader;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Asks consumers for their running info. A query occupies a thread of the client, for seconds if its nameserver is down, so a member gets one at a
 * time. Thread-safe.
 */
final class RunningInfoQueries {
    private static final long TIMEOUT_MS = 10_000;
    private static final ByteBuffer NO_MESSAGE = ByteBuffer.allocate(0);

    private final Set<Member> inFlight = ConcurrentHashMap.newKeySet();

    /** A member of a group, on its present connection. */
    record Member(String group, ClientEndpoint endpoint) {}

    /**
     * Asks a member, and returns false if it is being asked already.
     *
     * @param onResponse runs on an event loop, if the member responds
     */
    boolean ask(String group, GroupMember member, Consumer<ClientEndpoint.Response> onResponse) {
        Member asked = new Member(group, member.endpoint());
        boolean isIdle = inFlight.add(asked);
        if (isIdle) {
            var _ = member.endpoint()
                    .query(
                            ClientEndpoint.Query.RUNNING_INFO,
                            new GetConsumerRunningInfoHeader(group, member.clientId(), false).toFields(),
                            NO_MESSAGE,
                            TIMEOUT_MS)
                    .whenComplete((response, failure) -> {
                        inFlight.remove(asked);
                        if (response != null) {
                            onResponse.accept(response);
                        }
                    });
        }
        return isIdle;
    }
}
