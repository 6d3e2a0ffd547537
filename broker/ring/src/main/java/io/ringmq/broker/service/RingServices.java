package io.ringmq.broker.service;

import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.forward.LeaderForwarder;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.proposal.Proposals;
import io.ringmq.broker.quota.Throttle;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.topic.TopicResolver;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.raft.RaftGroup;

/**
 * The services that most features of a ring use. Only the constructor of a feature takes this record; it passes each of
 * its classes the services which that class needs.
 */
public record RingServices(
        RingIdentity identity,
        RaftGroup group,
        Proposals proposals,
        SharedState view,
        TopicResolver topics,
        StoredMessages stored,
        TrafficStats traffic,
        TopicRights rights,
        Throttle throttle,
        LeaderForwarder forwarder,
        RingRuntime runtime) {}
