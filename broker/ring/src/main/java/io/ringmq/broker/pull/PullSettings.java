package io.ringmq.broker.pull;

import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.quota.Throttle;
import java.util.function.BooleanSupplier;

/**
 * The settings that all pulls share.
 *
 * @param maxHoldMs the longest time to wait for messages
 * @param servesZone see {@link ZoneReplicas#serves}
 */
record PullSettings(
        WaitingRequests.Bounds waiting,
        long maxHoldMs,
        boolean behindOneAddress,
        BooleanSupplier servesZone,
        Throttle throttle) {}
