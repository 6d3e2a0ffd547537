package io.ringmq.remoting.transport;

import static io.ringmq.remoting.access.Access.Effect.*;
import static io.ringmq.remoting.access.Access.Level.*;
import static io.ringmq.remoting.access.Action.*;
import static io.ringmq.remoting.access.Permission.*;
import static io.ringmq.remoting.protocol.RequestCode.*;
import static io.ringmq.remoting.protocol.RequestCode.GET_BROKER_LITE_INFO;
import static io.ringmq.remoting.protocol.RequestCode.GET_LITE_CLIENT_INFO;
import static io.ringmq.remoting.protocol.RequestCode.GET_LITE_GROUP_INFO;
import static io.ringmq.remoting.protocol.RequestCode.GET_LITE_TOPIC_INFO;
import static io.ringmq.remoting.protocol.RequestCode.GET_PARENT_TOPIC_INFO;
import static io.ringmq.remoting.protocol.RequestCode.LIST_LITE_TOPICS;
import static io.ringmq.remoting.protocol.RequestCode.RESET_LITE_TOPIC;
import static io.ringmq.remoting.protocol.RequestCode.SYNC_LITE_SUBSCRIPTIONS;
import static io.ringmq.remoting.protocol.RequestCode.TRIGGER_LITE_DISPATCH;
import static io.ringmq.remoting.transport.Cost.*;
import static io.ringmq.remoting.transport.ForwardingPolicy.*;
import static io.ringmq.remoting.transport.RequestSpec.Trait.*;

import io.ringmq.remoting.access.Access;
import io.ringmq.remoting.access.Permission;
import io.ringmq.remoting.transport.RequestSpec.Server;
import io.ringmq.remoting.transport.RequestSpec.Trait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@link RequestSpec}. A row names the server, the code and its cost; then, if a follower forwards the
 * request, the policy and the timeout in milliseconds; then the traits; then its lane and its longest wait, if
 * they differ from the default; and last the rights.
 *
 * <p>A timeout must be shorter than the client's. Stock clients wait 3 s for a send, a pop or a list of members, and 5 s
 * for most other requests, as {@code mqadmin} does.
 *
 * <p>The SDK loads this class too, so the rows hold no lambdas, which would slow its start.
 */
final class RequestSpecs {
    /** The longest wait of a request that copies a stored message, however large. Its client repeats it after a refusal. */
    private static final long COPY_WAIT_MS = 1_500;

    /** A change of users may wait 7.5 s for the lease of a silent replica to end. */
    private static final long USER_CHANGE_MS = 8_500;

    private static final long LONG_POLL_WAIT_MS = 5_000;

    private final List<RequestSpec> rows = new ArrayList<>();

    private RequestSpecs() {}

    static List<RequestSpec> create() {
        RequestSpecs table = new RequestSpecs();
        table.sends();
        table.pullsAndPops();
        table.members();
        table.offsets();
        table.storage();
        table.tables();
        table.liteTopics();
        table.topicsAndGroups();
        table.tools();
        table.usersAndOperators();
        table.console();
        table.nameserver();
        return List.copyOf(table.rows);
    }

    private void sends() {
        ring(SEND_MESSAGE, EVENT_LOOP, SEND, 2_500, QUICK, MESSAGE_BODY)
                .lane(Lane.WRITES)
                .traffic(BY_CONTENT);
        ring(SEND_MESSAGE_V2, EVENT_LOOP, SEND, 2_500, QUICK, MESSAGE_BODY)
                .lane(Lane.WRITES)
                .traffic(BY_CONTENT);
        ring(SEND_BATCH_MESSAGE, EVENT_LOOP, SEND, 2_500, QUICK, MESSAGE_BODY)
                .lane(Lane.WRITES)
                .traffic(BY_CONTENT);
        ring(SEND_REPLY_MESSAGE, EVENT_LOOP, MESSAGE_BODY).traffic(BY_CONTENT);
        ring(SEND_REPLY_MESSAGE_V2, EVENT_LOOP, MESSAGE_BODY).traffic(BY_CONTENT);
        ring(RECALL_MESSAGE, EVENT_LOOP, LEADER, 2_500, NO_BODY).traffic(topic(PUB));
        ring(OPEN_PRODUCER, EVENT_LOOP, FAIL_FAST, 2_500).traffic();
        ring(END_TRANSACTION, BOUNDED, LEADER, 2_500, NO_BODY, QUICK).traffic();
        ring(CHECK_TRANSACTION_STATE, EVENT_LOOP).level(ADMIN_KEY, TRAFFIC);
        ring(RESUME_CHECK_HALF_MESSAGE, BOUNDED, LEADER, 2_500, NO_BODY)
                .maxWait(COPY_WAIT_MS)
                .change(cluster(UPDATE));
    }

    private void pullsAndPops() {
        ring(PULL_MESSAGE, BOUNDED, FAILOVER, 2_500, BY_HANDLER)
                .longPoll("suspendTimeoutMillis")
                .traffic(BY_CONTENT);
        ring(LITE_PULL_MESSAGE, BOUNDED, FAILOVER, 2_500, BY_HANDLER)
                .longPoll("suspendTimeoutMillis")
                .traffic(BY_CONTENT);
        ring(POP_MESSAGE, BOUNDED, FAILOVER, 2_500).longPoll("pollTime").traffic(group(SUB), messages(SUB));
        ring(NOTIFICATION, BOUNDED, FAILOVER, 2_500).longPoll("pollTime").traffic(group(SUB), messages(SUB));
        ring(POLLING_INFO, EVENT_LOOP, FAILOVER, 2_500, ONE_ADDRESS, NO_BODY).traffic(group(SUB, GET), topic(SUB, GET));
        ring(ACK_MESSAGE, EVENT_LOOP, FAILOVER, 2_500, IDEMPOTENT, NO_BODY, QUICK)
                .traffic(BY_CONTENT);
        ring(BATCH_ACK_MESSAGE, EVENT_LOOP, FAILOVER, 2_500, IDEMPOTENT, LIST_BODY)
                .traffic(BY_CONTENT);
        ring(CHANGE_MESSAGE_INVISIBLETIME, EVENT_LOOP, FAILOVER, 2_500, NO_BODY, QUICK)
                .traffic(BY_CONTENT);
        ring(QUERY_ASSIGNMENT, EVENT_LOOP, REBALANCE).traffic(BY_CONTENT);
        ring(SET_MESSAGE_REQUEST_MODE, EVENT_LOOP, FAIL_FAST, 2_500).change(BY_CONTENT);
        ring(GET_ALL_MESSAGE_REQUEST_MODE, SURVEY, NO_BODY, LARGE_RESPONSE).read(cluster(GET));
        ring(CONSUMER_SEND_MSG_BACK, BOUNDED, LEADER, 3_000, NO_BODY, MESSAGE_BODY)
                .maxWait(COPY_WAIT_MS)
                .traffic(group("group", SUB));
        ring(RESEND_DEAD_LETTER, BOUNDED, LEADER, 3_000).maxWait(COPY_WAIT_MS).change(group(UPDATE));
        ring(DISMISS_DEAD_LETTER, BOUNDED, LEADER, 3_000).change(group(UPDATE));
        ring(HANDLE_DEAD_LETTERS, BOUNDED, LEADER, 3_000).maxWait(COPY_WAIT_MS).change(group(UPDATE));
        ring(PARK_MESSAGE, BOUNDED, LEADER, 3_000, NO_BODY).lane(Lane.RESETS).change(group(UPDATE), messages(SUB));
        ring(INSPECT_DEAD_LETTERS, BOUNDED).read(group(GET, UPDATE));
    }

    private void members() {
        ring(HEART_BEAT, EVENT_LOOP, REBALANCE).traffic(BY_CONTENT);
        ring(UNREGISTER_CLIENT, EVENT_LOOP, NO_BODY).traffic(BY_CONTENT);
        ring(CHECK_CLIENT_CONFIG, EVENT_LOOP).traffic();
        ring(RELAY_GRPC, EVENT_LOOP, MESSAGE_BODY).level(ADMIN_KEY, TRAFFIC);
        ring(GET_CONNECTED_CONSUMERS, BOUNDED).level(ADMIN_KEY, TRAFFIC);
        // Stock clients wait one second for a lock.
        ring(LOCK_BATCH_MQ, EVENT_LOOP, LEADER, 800, IDEMPOTENT, LIST_BODY, QUICK, REBALANCE)
                .traffic(BY_CONTENT);
        ring(UNLOCK_BATCH_MQ, EVENT_LOOP, LEADER, 800, LIST_BODY, QUICK).traffic(BY_CONTENT);
        ring(GET_CONSUMER_LIST_BY_GROUP, EVENT_LOOP, OPTIONAL, 2_000, BY_HANDLER, NO_BODY, REBALANCE)
                .traffic(group(SUB, GET));
        ring(GET_CONSUMER_CONNECTION_LIST, EVENT_LOOP, OPTIONAL, 2_000, BY_HANDLER, NO_BODY, LARGE_RESPONSE)
                .read(group(GET));
        // These three wait for a client to respond.
        ring(GET_CONSUMER_RUNNING_INFO, EVENT_LOOP, OPTIONAL, 10_000, BY_HANDLER, NO_BODY, LARGE_RESPONSE)
                .read(group(GET));
        ring(INVOKE_BROKER_TO_GET_CONSUMER_STATUS, EVENT_LOOP, OPTIONAL, 10_000, BY_HANDLER, NO_BODY, LARGE_RESPONSE)
                .read(group("group", GET), topic(GET));
        ring(CONSUME_MESSAGE_DIRECTLY, BOUNDED, OPTIONAL, 10_000, BY_HANDLER)
                .maxWait(COPY_WAIT_MS)
                .change(group(SUB));
        ring(GET_PRODUCER_CONNECTION_LIST, SURVEY, PREFER_LEADER, 3_000, BY_HANDLER, NO_BODY, LARGE_RESPONSE)
                .read(cluster(GET));
        ring(GET_ALL_PRODUCER_INFO, SURVEY, NO_BODY, LARGE_RESPONSE).read(cluster(GET));
        ring(QUERY_TOPICS_BY_CONSUMER, SURVEY).read(group("group", GET));
        ring(QUERY_SUBSCRIPTION_BY_CONSUMER, BOUNDED).read(group("group", GET), topic(GET));
        ring(QUERY_TOPIC_CONSUME_BY_WHO, SURVEY).read(topic(GET));
    }

    private void offsets() {
        ring(QUERY_CONSUMER_OFFSET, EVENT_LOOP, LEADER, 3_000, IDEMPOTENT, NO_BODY, QUICK, REBALANCE)
                .traffic(group(SUB, GET), topic(SUB, GET));
        // A commit is not idempotent: a copy that arrives late undoes the next commit.
        ring(UPDATE_CONSUMER_OFFSET, EVENT_LOOP, LEADER, 3_000, NO_BODY, QUICK)
                .traffic(group(SUB, UPDATE), topic(SUB, UPDATE));
        // Behind one address the leader reports the bounds of a queue, because a read barrier fails during an election.
        ring(SEARCH_OFFSET_BY_TIMESTAMP, EVENT_LOOP, OPTIONAL, 3_000, ONE_ADDRESS, IDEMPOTENT, NO_BODY)
                .traffic(topic(SUB, GET));
        ring(GET_MAX_OFFSET, EVENT_LOOP, OPTIONAL, 3_000, ONE_ADDRESS, IDEMPOTENT, NO_BODY, REBALANCE)
                .traffic(topic(SUB, GET));
        ring(GET_MIN_OFFSET, EVENT_LOOP, OPTIONAL, 3_000, ONE_ADDRESS, IDEMPOTENT, NO_BODY)
                .traffic(topic(SUB, GET));
        ring(GET_EARLIEST_MSG_STORETIME, EVENT_LOOP, OPTIONAL, 3_000, ONE_ADDRESS, IDEMPOTENT, NO_BODY)
                .traffic(topic(SUB, GET));
        ring(INVOKE_BROKER_TO_RESET_OFFSET, BOUNDED, LEADER, 3_000, NO_BODY)
                .lane(Lane.RESETS)
                .change(group("group", UPDATE), topic(UPDATE));
        ring(CLONE_GROUP_OFFSET, BOUNDED, LEADER, 3_000, NO_BODY)
                .lane(Lane.RESETS)
                .change(group("srcGroup", UPDATE), group("destGroup", UPDATE), listedTopics("topic", SUB, UPDATE));
        ring(QUERY_CORRECTION_OFFSET, SURVEY, NO_BODY)
                .read(group("compareGroup", GET), topic(GET), listedGroups("filterGroups", GET));
        ring(GET_ALL_CONSUMER_OFFSET, SURVEY, NO_BODY, LARGE_RESPONSE).read(cluster(GET));
        ring(GET_ALL_DELAY_OFFSET, BOUNDED).read(cluster(GET));
        // The handler requires Get on the cluster if the request names neither a topic nor a group.
        ring(LIST_BACKLOGS, SURVEY, LEADER, 3_000, NO_BODY, LARGE_RESPONSE)
                .read(listedTopics("topic", GET), listedGroups("consumerGroup", GET));
    }

    private void storage() {
        // The handlers of these two omit what the caller may not see.
        ring(DESCRIBE_STORAGE, SURVEY, LEADER, 3_000, NO_BODY, LARGE_RESPONSE).read(listedTopics("topic", GET));
        ring(LIST_LOSSES, BOUNDED, PREFER_LEADER, 3_000, NO_BODY).read();
        ring(DISMISS_LOSSES, EVENT_LOOP, LEADER, 3_000, NO_BODY).change(cluster(UPDATE));
        ring(PURGE_TOPIC, BOUNDED, LEADER, 3_000, NO_BODY).maxWait(COPY_WAIT_MS).change(topic(DELETE));
        ring(READ_STORED_MESSAGES, BOUNDED, NO_BODY, LARGE_RESPONSE).level(ADMIN_KEY, TRAFFIC);
    }

    private void tables() {
        ring(GET_TABLE_KEY, EVENT_LOOP, LEADER, 2_500, NO_BODY, READ_ONLY).traffic(messages(SUB, GET));
        ring(GET_TABLE_RANGE, EVENT_LOOP, LEADER, 2_500, NO_BODY, READ_ONLY).traffic(messages(SUB, GET));
        ring(GET_TABLE_CHANGES, EVENT_LOOP, READ_ONLY).longPoll("waitMs").traffic(messages(SUB, GET));
        // The SDK gives an attempt 3 s.
        ring(COMMIT_STEP, EVENT_LOOP, LEADER, 2_500, QUICK, MESSAGE_BODY)
                .lane(Lane.WRITES)
                .maxWait(1_500)
                .traffic(BY_CONTENT);
        ring(DESCRIBE_TABLE, EVENT_LOOP, NO_BODY).read(topic(SUB, GET));
        // The handler omits what the caller may not see.
        ring(LIST_TABLES, EVENT_LOOP, NO_BODY).read();
    }

    private void liteTopics() {
        ring(SYNC_LITE_SUBSCRIPTIONS, BOUNDED, FAILOVER, 2_500, IDEMPOTENT, LIST_BODY)
                .lane(Lane.SUBSCRIPTIONS)
                .traffic(group(SUB), messages(SUB));
        // The handlers omit the groups that the caller may not see.
        ring(LIST_LITE_TOPICS, SURVEY, LEADER, 3_000, NO_BODY, LARGE_RESPONSE).read(topic(SUB, GET));
        ring(RESET_LITE_TOPIC, BOUNDED, LEADER, 3_000, NO_BODY).change(group(UPDATE), topic(UPDATE));
        ring(GET_BROKER_LITE_INFO, SURVEY, NO_BODY, LARGE_RESPONSE).read(cluster(GET));
        ring(GET_PARENT_TOPIC_INFO, SURVEY, NO_BODY, LARGE_RESPONSE).read(topic(GET));
        ring(GET_LITE_TOPIC_INFO, BOUNDED, NO_BODY).read(listedTopics("parentTopic", GET));
        ring(GET_LITE_CLIENT_INFO, SURVEY, PREFER_LEADER, 3_000, NO_BODY, LARGE_RESPONSE)
                .read(group("group", GET), listedTopics("parentTopic", GET));
        ring(GET_LITE_GROUP_INFO, SURVEY, NO_BODY).read(group("group", GET));
        ring(TRIGGER_LITE_DISPATCH, EVENT_LOOP, NO_BODY).read(group("group", GET));
    }

    private void topicsAndGroups() {
        ring(UPDATE_AND_CREATE_TOPIC, EVENT_LOOP, LEADER, 3_000, NO_BODY).change(topic(CREATE));
        ring(DELETE_TOPIC_IN_BROKER, EVENT_LOOP, LEADER, 3_000, NO_BODY).change(topic(DELETE));
        ring(UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, EVENT_LOOP, LEADER, 3_000).change(BY_CONTENT);
        ring(DELETE_SUBSCRIPTIONGROUP, EVENT_LOOP, LEADER, 3_000, NO_BODY).change(group("groupName", DELETE));
        // Tools send lists to the leader, or retry there.
        ring(UPDATE_AND_CREATE_TOPIC_LIST, EVENT_LOOP, FAIL_FAST, 2_500, LIST_BODY)
                .lane(Lane.LISTS)
                .change(BY_CONTENT);
        ring(DELETE_TOPIC_IN_BROKER_LIST, EVENT_LOOP, FAIL_FAST, 2_500, LIST_BODY)
                .lane(Lane.LISTS)
                .change(BY_CONTENT);
        ring(UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST, EVENT_LOOP, FAIL_FAST, 2_500, LIST_BODY)
                .lane(Lane.LISTS)
                .change(BY_CONTENT);
        ring(DELETE_SUBSCRIPTION_GROUP_LIST, EVENT_LOOP, FAIL_FAST, 2_500, LIST_BODY)
                .lane(Lane.LISTS)
                .change(BY_CONTENT);
        ring(GET_TOPIC_CONFIG, EVENT_LOOP).read(topic(GET));
        ring(GET_SUBSCRIPTIONGROUP_CONFIG, EVENT_LOOP).read(group("group", GET));
        ring(GET_ALL_TOPIC_CONFIG, SURVEY, NO_BODY, LARGE_RESPONSE).read(ALL_TOPICS);
        ring(GET_SYSTEM_TOPIC_LIST_FROM_BROKER, SURVEY).read(ALL_TOPICS);
        ring(GET_ALL_SUBSCRIPTIONGROUP_CONFIG, SURVEY, NO_BODY, LARGE_RESPONSE).read(ALL_GROUPS);
    }

    private void tools() {
        ring(QUERY_MESSAGE, SURVEY, PREFER_LEADER, 4_000, ONE_ADDRESS, NO_BODY, LARGE_RESPONSE)
                .read(messages(SUB, GET));
        ring(VIEW_MESSAGE_BY_ID, SURVEY, NO_BODY, LARGE_RESPONSE).read();
        ring(QUERY_CONSUME_QUEUE, SURVEY, NO_BODY, LARGE_RESPONSE)
                .read(messages(GET), listedGroups("consumerGroup", GET));
        ring(GET_TOPIC_STATS_INFO, SURVEY, PREFER_LEADER, 3_000, NO_BODY, LARGE_RESPONSE)
                .read(topic(GET));
        ring(GET_CONSUME_STATS, SURVEY, PREFER_LEADER, 3_000, NO_BODY, LARGE_RESPONSE)
                .read(group(GET), listedTopics("topic", SUB, GET), listedTopics("topicList", SUB, GET));
        ring(QUERY_CONSUME_TIME_SPAN, SURVEY, PREFER_LEADER, 3_000, NO_BODY, LARGE_RESPONSE)
                .read(group("group", GET), topic(GET));
        ring(GET_BROKER_CONSUME_STATS, SURVEY, NO_BODY, LARGE_RESPONSE).read(cluster(GET));
        ring(GET_BROKER_RUNTIME_INFO, BOUNDED).read(cluster(GET));
        ring(VIEW_BROKER_STATS_DATA, BOUNDED).read(cluster(GET));
        ring(GET_BROKER_CONFIG, EVENT_LOOP).read(cluster(GET));
        ring(UPDATE_BROKER_CONFIG, EVENT_LOOP, LEADER, 3_000).change(cluster(UPDATE));
        ring(SET_QUOTA, EVENT_LOOP, LEADER, 3_000, NO_BODY).change(cluster(UPDATE));
        ring(LIST_QUOTAS, SURVEY, PREFER_LEADER, 3_000, NO_BODY, LARGE_RESPONSE).read(cluster(GET));
        // The following requests are refused with an explanation, or have nothing to do.
        ring(CHECK_ROCKSDB_CQ_WRITE_PROGRESS, EVENT_LOOP).read(cluster(GET));
        ring(EXPORT_ROCKSDB_CONFIG_TO_JSON, EVENT_LOOP).read(cluster(GET));
        ring(GET_BROKER_HA_STATUS, EVENT_LOOP).read(cluster(GET));
        ring(GET_BROKER_EPOCH_CACHE, EVENT_LOOP).read(cluster(GET));
        ring(CLEAN_EXPIRED_CONSUMEQUEUE, EVENT_LOOP).change(cluster(UPDATE));
        ring(CLEAN_UNUSED_TOPIC, EVENT_LOOP).change(cluster(UPDATE));
        ring(DELETE_EXPIRED_COMMITLOG, EVENT_LOOP).change(cluster(UPDATE));
        ring(UPDATE_AND_CREATE_STATIC_TOPIC, EVENT_LOOP).change(cluster(UPDATE));
        ring(RESET_MASTER_FLUSH_OFFSET, EVENT_LOOP).change(cluster(UPDATE));
        ring(SWITCH_TIMER_ENGINE, EVENT_LOOP).change(cluster(UPDATE));
    }

    private void usersAndOperators() {
        ring(AUTH_CREATE_USER, BOUNDED, LEADER, USER_CHANGE_MS).maxWait(2_500).level(SUPER_USER, CHANGE);
        ring(AUTH_UPDATE_USER, BOUNDED, LEADER, USER_CHANGE_MS).maxWait(2_500).level(SUPER_USER, CHANGE);
        ring(AUTH_DELETE_USER, BOUNDED, LEADER, USER_CHANGE_MS).maxWait(2_500).level(SUPER_USER, CHANGE);
        ring(AUTH_CREATE_ACL, BOUNDED, LEADER, USER_CHANGE_MS, LIST_BODY)
                .maxWait(2_500)
                .level(SUPER_USER, CHANGE);
        ring(AUTH_UPDATE_ACL, BOUNDED, LEADER, USER_CHANGE_MS, LIST_BODY)
                .maxWait(2_500)
                .level(SUPER_USER, CHANGE);
        ring(AUTH_DELETE_ACL, BOUNDED, LEADER, USER_CHANGE_MS).maxWait(2_500).level(SUPER_USER, CHANGE);
        ring(AUTH_GET_USER, BOUNDED, PREFER_LEADER, 3_000).level(SUPER_USER, READ);
        ring(AUTH_LIST_USER, SURVEY, PREFER_LEADER, 3_000).level(SUPER_USER, READ);
        ring(AUTH_GET_ACL, SURVEY, PREFER_LEADER, 3_000).level(SUPER_USER, READ);
        ring(AUTH_LIST_ACL, SURVEY, PREFER_LEADER, 3_000).level(SUPER_USER, READ);
        ring(CONFIRM_USERS, EVENT_LOOP, NO_BODY).level(ADMIN_KEY, TRAFFIC);
        ring(TAKE_HINT, BOUNDED).level(ADMIN_KEY, TRAFFIC);
        ring(GET_REPLICA_STATUS, BOUNDED).level(ADMIN_KEY, READ);
        ring(GET_DIGEST, EVENT_LOOP).level(ADMIN_KEY, READ);
        ring(TAKE_SNAPSHOT, EVENT_LOOP).level(ADMIN_KEY, CHANGE);
        ring(SET_MAINTENANCE, BOUNDED).level(ADMIN_KEY, CHANGE);
        ring(RESTART_NODE, EVENT_LOOP).level(ADMIN_KEY, CHANGE);
        ring(RAISE_FEATURE_LEVEL, BOUNDED, FAIL_FAST, 2_500).level(ADMIN_KEY, CHANGE);
        ring(START_VERIFY, EVENT_LOOP, FAIL_FAST, 2_500).level(ADMIN_KEY, CHANGE);
        // A transfer takes up to three election timeouts, and a promotion waits for the learner to catch up.
        ring(TRANSFER_LEADER, EVENT_LOOP, SIGNED, 10_000).level(ADMIN_KEY, CHANGE);
        ring(CHANGE_MEMBERS, BOUNDED, SIGNED, 30_000).level(ADMIN_KEY, CHANGE);
    }

    private void console() {
        ring(INSPECT_SETTINGS, BOUNDED).read(cluster(GET));
        ring(LIST_TIMERS, SURVEY).read(cluster(GET));
        ring(LIST_TRANSACTIONS, SURVEY).read(cluster(GET));
        // The handlers of these three omit what the caller may not see.
        ring(INSPECT_REPLICA, SURVEY).read(BY_CONTENT);
        ring(LIST_TOPICS, SURVEY).read();
        ring(LIST_GROUPS, SURVEY).read(listedTopics("consuming", SUB, GET));
        ring(INSPECT_TOPIC, SURVEY).read(topic(SUB, GET));
        ring(BROWSE_TOPIC, SURVEY, LARGE_RESPONSE).read(messages(SUB, GET));
        ring(BROWSE_QUEUE, SURVEY, LARGE_RESPONSE).read(messages(SUB, GET));
        ring(LOCATE_MESSAGE, SURVEY, LARGE_RESPONSE).read(messages(SUB, GET));
        ring(FIND_WAITING, SURVEY).read(messages(SUB, GET));
        ring(LOCATE_WAITING, SURVEY).read(messages(SUB, GET));
        ring(INSPECT_GROUP, SURVEY).read(group(SUB, GET));
        ring(LIST_CLIENTS, SURVEY).read(group(GET));
        ring(PREVIEW_RESET, SURVEY).read(group(UPDATE), topic(UPDATE));
        ring(EXPLAIN_GROUP, SURVEY, NO_BODY, LARGE_RESPONSE).read(group(GET));
        // The handler omits the groups that the caller may not see.
        ring(EXPLAIN_MESSAGE, SURVEY, NO_BODY).read(messages(SUB, GET));
        ring(LIST_SENDERS, SURVEY, NO_BODY, LARGE_RESPONSE).read(topic(GET));
        ring(GET_HISTORY, BOUNDED, NO_BODY)
                .read(listedTopics("topic", SUB, GET), listedGroups("consumerGroup", SUB, GET));
        ring(INSPECT_OUTLOOK, SURVEY, NO_BODY).read(cluster(GET));
    }

    private void nameserver() {
        namesrv(GET_ROUTEINFO_BY_TOPIC, EVENT_LOOP, NO_BODY).level(ANYBODY, TRAFFIC);
        namesrv(GET_BROKER_CLUSTER_INFO, BOUNDED, NO_BODY).level(ANYBODY, TRAFFIC);
        namesrv(GET_KV_CONFIG, EVENT_LOOP).level(ANYBODY, TRAFFIC);
        namesrv(REGISTER_BROKER, BOUNDED).level(ADMIN_KEY, TRAFFIC);
        namesrv(REGISTER_TOPIC_IN_NAMESRV, BOUNDED).level(ADMIN_KEY, TRAFFIC);
        namesrv(BROKER_HEARTBEAT, EVENT_LOOP).level(ADMIN_KEY, TRAFFIC);
        namesrv(QUERY_DATA_VERSION, EVENT_LOOP).level(ADMIN_KEY, TRAFFIC);
        namesrv(GET_BROKER_MEMBER_GROUP, EVENT_LOOP).level(ADMIN_KEY, TRAFFIC);
        namesrv(UNREGISTER_BROKER, EVENT_LOOP).level(ADMIN_KEY, CHANGE);
        namesrv(GET_ALL_TOPIC_LIST_FROM_NAMESERVER, SURVEY, NO_BODY, LARGE_RESPONSE)
                .read(ALL_TOPICS);
        namesrv(GET_TOPICS_BY_CLUSTER, SURVEY, NO_BODY, LARGE_RESPONSE).read(ALL_TOPICS);
        namesrv(GET_SYSTEM_TOPIC_LIST_FROM_NS, BOUNDED).read(ALL_TOPICS);
        namesrv(GET_UNIT_TOPIC_LIST, BOUNDED).read(ALL_TOPICS);
        namesrv(GET_HAS_UNIT_SUB_TOPIC_LIST, BOUNDED).read(ALL_TOPICS);
        namesrv(GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST, BOUNDED).read(ALL_TOPICS);
        namesrv(GET_KVLIST_BY_NAMESPACE, SURVEY, NO_BODY, LARGE_RESPONSE).read(cluster(GET));
        namesrv(GET_NAMESRV_CONFIG, EVENT_LOOP).read(cluster(GET));
        namesrv(DELETE_TOPIC_IN_NAMESRV, EVENT_LOOP).change(topic(DELETE));
        namesrv(PUT_KV_CONFIG, BOUNDED).change(cluster(UPDATE));
        namesrv(DELETE_KV_CONFIG, BOUNDED).change(cluster(UPDATE));
        namesrv(WIPE_WRITE_PERM_OF_BROKER, EVENT_LOOP).change(cluster(UPDATE));
        namesrv(ADD_WRITE_PERM_OF_BROKER, EVENT_LOOP).change(cluster(UPDATE));
        namesrv(UPDATE_NAMESRV_CONFIG, EVENT_LOOP).change(cluster(UPDATE));
    }

    private Row ring(int code, Cost cost, Trait... traits) {
        return ring(code, cost, NONE, 0, traits);
    }

    private Row ring(int code, Cost cost, ForwardingPolicy forwarding, long timeoutMs, Trait... traits) {
        return new Row(code, Server.RING, cost, forwarding, timeoutMs).with(traits);
    }

    private Row namesrv(int code, Cost cost, Trait... traits) {
        return new Row(code, Server.NAMESERVER, cost, NONE, 0).with(traits);
    }

    /** A row that is being written. Giving its rights adds it to the table. */
    private final class Row {
        private final int code;
        private final Server server;
        private final Cost cost;
        private final ForwardingPolicy forwarding;
        private final long timeoutMs;
        private final Set<Trait> traits = EnumSet.noneOf(Trait.class);
        private Lane lane = Lane.NONE;
        private long maxWaitMs = FairWindow.MAX_WAIT_MS;
        private @Nullable String holdField;

        Row(int code, Server server, Cost cost, ForwardingPolicy forwarding, long timeoutMs) {
            this.code = code;
            this.server = server;
            this.cost = cost;
            this.forwarding = forwarding;
            this.timeoutMs = timeoutMs;
        }

        Row with(Trait... more) {
            Collections.addAll(traits, more);
            return this;
        }

        Row longPoll(String field) {
            holdField = field;
            return with(IDEMPOTENT, NO_BODY).maxWait(LONG_POLL_WAIT_MS);
        }

        Row lane(Lane newLane) {
            lane = newLane;
            return this;
        }

        Row maxWait(long waitMs) {
            maxWaitMs = waitMs;
            return this;
        }

        void traffic(Permission... permissions) {
            level(USER, TRAFFIC, permissions);
        }

        void read(Permission... permissions) {
            level(USER, READ, permissions);
        }

        void change(Permission... permissions) {
            level(USER, CHANGE, permissions);
        }

        void level(Access.Level level, Access.Effect effect, Permission... permissions) {
            Access access = new Access(level, effect, List.of(permissions));
            rows.add(new RequestSpec(
                    code,
                    server,
                    cost,
                    forwarding,
                    timeoutMs,
                    lane,
                    maxWaitMs,
                    holdField,
                    Collections.unmodifiableSet(traits),
                    access));
        }
    }
}
