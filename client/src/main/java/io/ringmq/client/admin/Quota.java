package io.ringmq.client.admin;

import java.util.OptionalLong;

/**
 * A quota in one ring, with its use at the ring's leader.
 *
 * @param delayed the number of requests that the leader has delayed for this quota since its start
 * @param refused the number of requests that the leader has refused for this quota since its start
 */
public record Quota(
        QuotaOwner owner,
        String ring,
        Usage messagesIn,
        Usage bytesIn,
        Usage messagesOut,
        Usage bytesOut,
        long delayed,
        long refused) {
    /**
     * One rate of a quota.
     *
     * @param limit the limit per second; empty for none
     * @param used the amount per second over about the last ten seconds
     */
    public record Usage(OptionalLong limit, long used) {}
}
