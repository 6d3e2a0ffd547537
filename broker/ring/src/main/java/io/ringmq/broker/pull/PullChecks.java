package io.ringmq.broker.pull;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.filter.FilterCompiler;
import io.ringmq.broker.filter.MessageFilter;
import io.ringmq.broker.filter.TagFilter;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.group.ConsumerProfile;
import io.ringmq.broker.group.Subscription;
import io.ringmq.broker.message.FencedRetries;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.broker.state.TopicConfig;
import io.ringmq.broker.topic.TopicResolver;

/** Validates a pull and determines its filter. The checks run in the same order as in stock brokers. */
final class PullChecks {
    private final CatalogView catalog;
    private final TopicResolver topics;
    private final ConsumerGroups groups;
    private final FilterCompiler filters;
    private final FencedRetries fenced;

    PullChecks(
            CatalogView catalog,
            TopicResolver topics,
            ConsumerGroups groups,
            FilterCompiler filters,
            FencedRetries fenced) {
        this.catalog = catalog;
        this.topics = topics;
        this.groups = groups;
        this.filters = filters;
        this.fenced = fenced;
    }

    /**
     * Returns the filter of a pull.
     *
     * @throws RefusedException if the pull may not be served
     */
    MessageFilter filter(PullRequest pull, ClientEndpoint client) {
        GroupConfig group = requireGroup(pull.group());
        requireTopic(pull);
        String expression = pull.filter().expression();
        MessageFilter filter = expression == null
                ? subscriptionFilter(pull, group, client)
                : filters.compile(pull.topic(), pull.filter().type(), expression);
        return fenced.narrow(filter, pull.group(), pull.topic());
    }

    /** Returns the group if its members are known to share its messages, and otherwise the client. */
    Object consumerOf(PullRequest pull, ClientEndpoint client) {
        ConsumerProfile profile = groups.profile(pull.group());
        return profile == null || profile.isBroadcasting() ? client : pull.group();
    }

    /** Refuses a pull whose group or topic has been switched off while it waited. */
    void requireStillAllowed(PullRequest pull) {
        GroupConfig group = catalog.group(pull.group());
        if (group != null && !group.consumeEnabled()) {
            requireGroup(pull.group());
        }
        TopicConfig topic = catalog.topic(pull.topic());
        if (topic != null && !topic.readable()) {
            requireTopic(pull);
        }
    }

    private GroupConfig requireGroup(String name) {
        GroupConfig group = topics.group(name);
        if (group == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_GROUP,
                    "subscription group [" + name
                            + "] does not exist, create it with 'ringmq group create' or 'mqadmin updateSubGroup'");
        }
        if (!group.consumeEnabled()) {
            throw new RefusedException(
                    Reason.FORBIDDEN, "subscription group no permission, " + name + " may not consume");
        }
        if (group.lite().topic() != null) {
            throw new RefusedException(Reason.FORBIDDEN, group.liteOnly());
        }
        return group;
    }

    private void requireTopic(PullRequest pull) {
        TopicConfig topic = catalog.topic(pull.topic());
        if (topic == null) {
            throw new RefusedException(
                    Reason.UNKNOWN_TOPIC, "topic[" + pull.topic() + "] not exist, apply first please!");
        }
        if (!topic.readable()) {
            throw new RefusedException(
                    Reason.FORBIDDEN, "the topic[" + pull.topic() + "] pulling message is forbidden");
        }
        if (pull.queueId() < 0 || pull.queueId() >= topic.readQueues() || pull.offset() < 0) {
            throw new RefusedException(
                    Reason.UNKNOWN_QUEUE,
                    "queueId[" + pull.queueId() + "] or offset " + pull.offset() + " is illegal, topic[" + pull.topic()
                            + "] has " + topic.readQueues() + " read queues, offsets start at 0");
        }
    }

    private MessageFilter subscriptionFilter(PullRequest pull, GroupConfig group, ClientEndpoint client) {
        ConsumerProfile clientProfile = groups.profileOfClient(
                group.name(), client, pull.topic(), pull.filter().version());
        ConsumerProfile profile = clientProfile == null ? groups.profile(group.name()) : clientProfile;
        boolean lacksHeartbeat = profile == null && catalog.group(group.name()) != null;
        if (lacksHeartbeat
                && pull.filter().version() > 0
                && FilterCompiler.isByTag(pull.filter().type())) {
            // This node has just started, or the client has moved here from another node. The client filters by tag
            // itself.
            return TagFilter.ALL;
        }
        if (profile == null) {
            throw noSubscription("no heartbeat of consumer group " + pull.group() + " was seen here yet");
        }
        if (profile.isBroadcasting() && !group.broadcastEnabled()) {
            throw new RefusedException(
                    Reason.FORBIDDEN, "the consumer group[" + group.name() + "] can not consume by broadcast way");
        }
        Subscription subscription = profile.subscriptions().get(pull.topic());
        if (subscription == null) {
            throw noSubscription("consumer group " + pull.group() + " does not subscribe to " + pull.topic());
        }
        // Another member's subscription applies only to a client that sends no version. Any other client may have a
        // different filter.
        boolean isFromOtherMember = clientProfile == null && pull.filter().version() > 0;
        if (isFromOtherMember || subscription.version() < pull.filter().version()) {
            return filterForUnknownVersion(subscription, pull);
        }
        return FilterCompiler.isByTag(subscription.expressionType())
                ? new TagFilter(subscription.tagHashes())
                : filters.compile(pull.topic(), subscription.expressionType(), subscription.expression());
    }

    /**
     * Returns the filter for a pull whose subscription version is unknown. A stock client increments the version at
     * every rebalance but may send its next heartbeat up to 30 s later, and refusing its pulls until then, as RocketMQ
     * does, would stall it. With a tag filter it gets all messages, because clients also compare tags themselves.
     * Clients do not evaluate other filters, so those pulls must wait for the heartbeat.
     */
    private static MessageFilter filterForUnknownVersion(Subscription known, PullRequest pull) {
        if (FilterCompiler.isByTag(known.expressionType())
                && FilterCompiler.isByTag(pull.filter().type())) {
            return TagFilter.ALL;
        }
        throw new RefusedException(
                Reason.STALE_SUBSCRIPTION,
                "the consumer's subscription not latest: version " + known.version() + " is known, the pull has "
                        + pull.filter().version() + ", pull again after the next heartbeat");
    }

    private static RefusedException noSubscription(String remark) {
        return new RefusedException(Reason.UNKNOWN_SUBSCRIPTION, "the consumer's subscription not exist: " + remark);
    }
}
