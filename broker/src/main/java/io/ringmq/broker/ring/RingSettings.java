package io.ringmq.broker.ring;

import io.ringmq.broker.config.EffectiveSetting;
import io.ringmq.broker.config.RetentionSettings;
import io.ringmq.broker.config.Zones;
import io.ringmq.broker.feature.RingIdentity;
import io.ringmq.broker.feature.WaitingRequests;
import io.ringmq.broker.offset.OffsetCommits;
import io.ringmq.broker.pull.PullLimits;
import io.ringmq.broker.send.SendLimits;
import io.ringmq.broker.topic.AutoCreation;
import io.ringmq.broker.transaction.TransactionSettings;
import io.ringmq.remoting.message.DelayLevels;
import java.util.List;

/**
 * How a ring behaves on this node.
 *
 * @param autoCreation what may be created on first use; the same on every member
 * @param delayLevels delays of the levels, for messages that this member takes as leader
 * @param zones where this node and its consumers are
 * @param offsets when gathered consumer offsets are replicated
 * @param polling how many pulls may wait
 * @param transactions when producers are asked about transactions
 * @param retention what is deleted of the log
 * @param effective every setting of the node, for people
 */
public record RingSettings(
        RingIdentity identity,
        AutoCreation autoCreation,
        DelayLevels delayLevels,
        SendLimits send,
        PullLimits pull,
        Zones zones,
        OffsetCommits.Bounds offsets,
        WaitingRequests.Bounds polling,
        TransactionSettings transactions,
        RetentionSettings retention,
        List<EffectiveSetting> effective) {}
