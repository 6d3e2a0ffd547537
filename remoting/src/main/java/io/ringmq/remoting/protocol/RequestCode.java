package io.ringmq.remoting.protocol;

/**
 * Request codes of the remoting protocol, under the names every RocketMQ client, tool and document uses.
 *
 * <p>Codes 200050 and above do not fit the 16 bits of a binary header; {@link CommandCodec} restores them.
 */
public final class RequestCode {
    public static final int SEND_MESSAGE = 10;
    public static final int PULL_MESSAGE = 11;
    public static final int QUERY_MESSAGE = 12;
    public static final int QUERY_BROKER_OFFSET = 13;
    public static final int QUERY_CONSUMER_OFFSET = 14;
    public static final int UPDATE_CONSUMER_OFFSET = 15;
    public static final int UPDATE_AND_CREATE_TOPIC = 17;
    public static final int UPDATE_AND_CREATE_TOPIC_LIST = 18;
    public static final int GET_ALL_TOPIC_CONFIG = 21;
    public static final int GET_TOPIC_CONFIG_LIST = 22;
    public static final int GET_TOPIC_NAME_LIST = 23;
    public static final int UPDATE_BROKER_CONFIG = 25;
    public static final int GET_BROKER_CONFIG = 26;
    public static final int TRIGGER_DELETE_FILES = 27;
    public static final int GET_BROKER_RUNTIME_INFO = 28;
    public static final int SEARCH_OFFSET_BY_TIMESTAMP = 29;
    public static final int GET_MAX_OFFSET = 30;
    public static final int GET_MIN_OFFSET = 31;
    public static final int GET_EARLIEST_MSG_STORETIME = 32;
    public static final int VIEW_MESSAGE_BY_ID = 33;
    public static final int HEART_BEAT = 34;
    public static final int UNREGISTER_CLIENT = 35;
    public static final int CONSUMER_SEND_MSG_BACK = 36;
    public static final int END_TRANSACTION = 37;
    public static final int GET_CONSUMER_LIST_BY_GROUP = 38;
    public static final int CHECK_TRANSACTION_STATE = 39;
    public static final int NOTIFY_CONSUMER_IDS_CHANGED = 40;
    public static final int LOCK_BATCH_MQ = 41;
    public static final int UNLOCK_BATCH_MQ = 42;
    public static final int GET_ALL_CONSUMER_OFFSET = 43;
    public static final int GET_ALL_DELAY_OFFSET = 45;
    public static final int CHECK_CLIENT_CONFIG = 46;
    public static final int GET_CLIENT_CONFIG = 47;
    public static final int UPDATE_AND_CREATE_ACL_CONFIG = 50;
    public static final int DELETE_ACL_CONFIG = 51;
    public static final int GET_BROKER_CLUSTER_ACL_INFO = 52;
    public static final int UPDATE_GLOBAL_WHITE_ADDRS_CONFIG = 53;
    public static final int GET_TIMER_CHECK_POINT = 60;
    public static final int GET_TIMER_METRICS = 61;
    public static final int PUT_KV_CONFIG = 100;
    public static final int GET_KV_CONFIG = 101;
    public static final int DELETE_KV_CONFIG = 102;
    public static final int REGISTER_BROKER = 103;
    public static final int UNREGISTER_BROKER = 104;
    public static final int GET_ROUTEINFO_BY_TOPIC = 105;
    public static final int GET_BROKER_CLUSTER_INFO = 106;
    public static final int UPDATE_AND_CREATE_SUBSCRIPTIONGROUP = 200;
    public static final int GET_ALL_SUBSCRIPTIONGROUP_CONFIG = 201;
    public static final int GET_TOPIC_STATS_INFO = 202;
    public static final int GET_CONSUMER_CONNECTION_LIST = 203;
    public static final int GET_PRODUCER_CONNECTION_LIST = 204;
    public static final int WIPE_WRITE_PERM_OF_BROKER = 205;
    public static final int GET_ALL_TOPIC_LIST_FROM_NAMESERVER = 206;
    public static final int DELETE_SUBSCRIPTIONGROUP = 207;
    public static final int GET_CONSUME_STATS = 208;
    public static final int SUSPEND_CONSUMER = 209;
    public static final int RESUME_CONSUMER = 210;
    public static final int RESET_CONSUMER_OFFSET_IN_CONSUMER = 211;
    public static final int RESET_CONSUMER_OFFSET_IN_BROKER = 212;
    public static final int ADJUST_CONSUMER_THREAD_POOL = 213;
    public static final int WHO_CONSUME_THE_MESSAGE = 214;
    public static final int DELETE_TOPIC_IN_BROKER = 215;
    public static final int DELETE_TOPIC_IN_NAMESRV = 216;
    public static final int REGISTER_TOPIC_IN_NAMESRV = 217;
    public static final int GET_KVLIST_BY_NAMESPACE = 219;
    public static final int RESET_CONSUMER_CLIENT_OFFSET = 220;
    public static final int GET_CONSUMER_STATUS_FROM_CLIENT = 221;
    public static final int INVOKE_BROKER_TO_RESET_OFFSET = 222;
    public static final int INVOKE_BROKER_TO_GET_CONSUMER_STATUS = 223;
    public static final int GET_TOPICS_BY_CLUSTER = 224;
    public static final int UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST = 225;
    public static final int QUERY_TOPIC_CONSUME_BY_WHO = 300;
    public static final int REGISTER_FILTER_SERVER = 301;
    public static final int REGISTER_MESSAGE_FILTER_CLASS = 302;
    public static final int QUERY_CONSUME_TIME_SPAN = 303;
    public static final int GET_SYSTEM_TOPIC_LIST_FROM_NS = 304;
    public static final int GET_SYSTEM_TOPIC_LIST_FROM_BROKER = 305;
    public static final int CLEAN_EXPIRED_CONSUMEQUEUE = 306;
    public static final int GET_CONSUMER_RUNNING_INFO = 307;
    public static final int QUERY_CORRECTION_OFFSET = 308;
    public static final int CONSUME_MESSAGE_DIRECTLY = 309;
    public static final int SEND_MESSAGE_V2 = 310;
    public static final int GET_UNIT_TOPIC_LIST = 311;
    public static final int GET_HAS_UNIT_SUB_TOPIC_LIST = 312;
    public static final int GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST = 313;
    public static final int CLONE_GROUP_OFFSET = 314;
    public static final int VIEW_BROKER_STATS_DATA = 315;
    public static final int CLEAN_UNUSED_TOPIC = 316;
    public static final int GET_BROKER_CONSUME_STATS = 317;
    public static final int UPDATE_NAMESRV_CONFIG = 318;
    public static final int GET_NAMESRV_CONFIG = 319;
    public static final int SEND_BATCH_MESSAGE = 320;
    public static final int QUERY_CONSUME_QUEUE = 321;
    public static final int QUERY_DATA_VERSION = 322;
    public static final int RESUME_CHECK_HALF_MESSAGE = 323;
    public static final int SEND_REPLY_MESSAGE = 324;
    public static final int SEND_REPLY_MESSAGE_V2 = 325;
    public static final int PUSH_REPLY_MESSAGE_TO_CLIENT = 326;
    public static final int ADD_WRITE_PERM_OF_BROKER = 327;
    public static final int GET_ALL_PRODUCER_INFO = 328;
    public static final int DELETE_EXPIRED_COMMITLOG = 329;
    public static final int QUERY_TOPICS_BY_CONSUMER = 343;
    public static final int QUERY_SUBSCRIPTION_BY_CONSUMER = 345;
    public static final int GET_TOPIC_CONFIG = 351;
    public static final int GET_SUBSCRIPTIONGROUP_CONFIG = 352;
    public static final int UPDATE_AND_GET_GROUP_FORBIDDEN = 353;
    public static final int CHECK_ROCKSDB_CQ_WRITE_PROGRESS = 354;
    public static final int EXPORT_ROCKSDB_CONFIG_TO_JSON = 355;
    public static final int LITE_PULL_MESSAGE = 361;
    public static final int RECALL_MESSAGE = 370;
    public static final int QUERY_ASSIGNMENT = 400;
    public static final int SET_MESSAGE_REQUEST_MODE = 401;
    public static final int GET_ALL_MESSAGE_REQUEST_MODE = 402;
    public static final int UPDATE_AND_CREATE_STATIC_TOPIC = 513;
    public static final int GET_BROKER_MEMBER_GROUP = 901;
    public static final int ADD_BROKER = 902;
    public static final int REMOVE_BROKER = 903;
    public static final int BROKER_HEARTBEAT = 904;
    public static final int NOTIFY_MIN_BROKER_ID_CHANGE = 905;
    public static final int EXCHANGE_BROKER_HA_INFO = 906;
    public static final int GET_BROKER_HA_STATUS = 907;
    public static final int RESET_MASTER_FLUSH_OFFSET = 908;
    public static final int CONTROLLER_ALTER_SYNC_STATE_SET = 1001;
    public static final int CONTROLLER_ELECT_MASTER = 1002;
    public static final int CONTROLLER_REGISTER_BROKER = 1003;
    public static final int CONTROLLER_GET_REPLICA_INFO = 1004;
    public static final int CONTROLLER_GET_METADATA_INFO = 1005;
    public static final int CONTROLLER_GET_SYNC_STATE_DATA = 1006;
    public static final int GET_BROKER_EPOCH_CACHE = 1007;
    public static final int NOTIFY_BROKER_ROLE_CHANGED = 1008;
    public static final int UPDATE_CONTROLLER_CONFIG = 1009;
    public static final int GET_CONTROLLER_CONFIG = 1010;
    public static final int CLEAN_BROKER_DATA = 1011;
    public static final int CONTROLLER_GET_NEXT_BROKER_ID = 1012;
    public static final int CONTROLLER_APPLY_BROKER_ID = 1013;
    public static final int UPDATE_COLD_DATA_FLOW_CTR_CONFIG = 2001;
    public static final int REMOVE_COLD_DATA_FLOW_CTR_CONFIG = 2002;
    public static final int GET_COLD_DATA_FLOW_CTR_INFO = 2003;
    public static final int SET_COMMITLOG_READ_MODE = 2004;
    public static final int AUTH_CREATE_USER = 3001;
    public static final int AUTH_UPDATE_USER = 3002;
    public static final int AUTH_DELETE_USER = 3003;
    public static final int AUTH_GET_USER = 3004;
    public static final int AUTH_LIST_USER = 3005;
    public static final int AUTH_CREATE_ACL = 3006;
    public static final int AUTH_UPDATE_ACL = 3007;
    public static final int AUTH_DELETE_ACL = 3008;
    public static final int AUTH_GET_ACL = 3009;
    public static final int AUTH_LIST_ACL = 3010;
    public static final int SWITCH_TIMER_ENGINE = 5001;
    public static final int DELETE_TOPIC_IN_BROKER_LIST = 5002;
    public static final int DELETE_SUBSCRIPTION_GROUP_LIST = 5003;
    /** RingMQ-specific and signed: returns a replica's view of itself and its ring, as a {@code ReplicaStatusBody}. */
    public static final int GET_REPLICA_STATUS = 9101;
    /** RingMQ-specific and signed: transfers the leadership of a ring, and responds when the transfer is complete. */
    public static final int TRANSFER_LEADER = 9102;
    /**
     * RingMQ-specific and signed: adds a node to a ring, promotes it to a voter or removes it, and responds when that
     * is complete.
     */
    public static final int CHANGE_MEMBERS = 9103;
    /** RingMQ-specific and signed: makes a replica take a snapshot, and responds when the snapshot is durable. */
    public static final int TAKE_SNAPSHOT = 9104;
    /** RingMQ-specific and signed: begins or ends the maintenance of a node in all its rings. */
    public static final int SET_MAINTENANCE = 9105;
    /** RingMQ-specific and signed: raises the feature level of the ring. */
    public static final int RAISE_FEATURE_LEVEL = 9106;
    /**
     * RingMQ-specific and signed: makes every replica of a ring compute a digest of its data at the same log position.
     */
    public static final int START_VERIFY = 9121;
    /**
     * RingMQ-specific and signed: returns a replica's digest as a {@code ReplicaDigestBody}, waiting briefly for it to
     * complete.
     */
    public static final int GET_DIGEST = 9122;
    /** RingMQ-specific: registers an idempotent producer; see {@code SequenceFields}. */
    public static final int OPEN_PRODUCER = 9131;

    /** RingMQ-specific, for the console: returns the rates, disk usage and totals of a replica. */
    public static final int INSPECT_REPLICA = 9141;

    /** RingMQ-specific, for the console: returns the settings of a node and their sources. */
    public static final int INSPECT_SETTINGS = 9142;

    /** RingMQ-specific, for the console: returns the first topics in a given order, with their statistics. */
    public static final int LIST_TOPICS = 9143;

    /** RingMQ-specific, for the console: returns the first groups in a given order, with their statistics. */
    public static final int LIST_GROUPS = 9144;

    /** RingMQ-specific, for the console: returns some queues of a topic. */
    public static final int INSPECT_TOPIC = 9145;

    /** RingMQ-specific, for the console: returns a group's progress in some of its queues. */
    public static final int INSPECT_GROUP = 9146;

    /** RingMQ-specific, for the console: returns some connected consumers of a group. */
    public static final int LIST_CLIENTS = 9147;

    /** RingMQ-specific, for the console: returns the effect that an offset reset would have. */
    public static final int PREVIEW_RESET = 9148;

    /** RingMQ-specific, for the console: returns messages from all queues of a topic. */
    public static final int BROWSE_TOPIC = 9149;

    /** RingMQ-specific, for the console: returns messages from one queue. */
    public static final int BROWSE_QUEUE = 9150;

    /** RingMQ-specific, for the console: returns a message and its log entry. */
    public static final int LOCATE_MESSAGE = 9151;

    /** RingMQ-specific, for the console: returns the timed messages that are due next. */
    public static final int LIST_TIMERS = 9152;

    /** RingMQ-specific, for the console: returns the open transactions that are checked next. */
    public static final int LIST_TRANSACTIONS = 9153;

    /** RingMQ-specific, for the console: redelivers a dead letter to its group. */
    public static final int RESEND_DEAD_LETTER = 9154;

    /** RingMQ-specific and signed, for the console: stops a node so that its supervisor restarts it. */
    public static final int RESTART_NODE = 9155;

    /** RingMQ-specific: marks a dead letter as handled without resending it. */
    public static final int DISMISS_DEAD_LETTER = 9156;

    /** RingMQ-specific: resends or dismisses the oldest open dead letters of a group. */
    public static final int HANDLE_DEAD_LETTERS = 9157;

    /** RingMQ-specific: reports which dead letters of a group are open. */
    public static final int INSPECT_DEAD_LETTERS = 9158;

    /** RingMQ-specific, for the console: finds the timed messages or open transactions of a topic by id or key. */
    public static final int FIND_WAITING = 9159;

    /** RingMQ-specific, for the console: returns a timed message or the message of an open transaction. */
    public static final int LOCATE_WAITING = 9160;

    /** RingMQ-specific, sent by a nameserver over a broker's connection: checks whether a user may make a request. */
    public static final int CHECK_ACCESS = 9161;

    /** RingMQ-specific: returns what a replica knows about a group's members, reads and progress. */
    public static final int EXPLAIN_GROUP = 9162;

    /** RingMQ-specific: returns where a message stands in each group. */
    public static final int EXPLAIN_MESSAGE = 9163;

    /** RingMQ-specific: returns the clients that have sent to a topic through a replica. */
    public static final int LIST_SENDERS = 9164;

    /** RingMQ-specific: returns the last hour of the rate and lag of a topic or a group. */
    public static final int GET_HISTORY = 9165;

    /** RingMQ-specific: returns a replica's time, the growth of its disk and budgets, and its oldest backlogs. */
    public static final int INSPECT_OUTLOOK = 9166;

    /** Changes a client's subscriptions to lite topics. Nodes send it on behalf of gRPC clients. */
    public static final int SYNC_LITE_SUBSCRIPTIONS = 9167;

    /** Lists the lite topics of a parent, with the progress of their groups. */
    public static final int LIST_LITE_TOPICS = 9168;

    /** Moves a group in one lite topic. */
    public static final int RESET_LITE_TOPIC = 9169;

    /** RingMQ-specific, between the replicas of a ring with one address: returns a {@code ConnectedConsumersBody}. */
    public static final int GET_CONNECTED_CONSUMERS = 9171;

    /** RingMQ-specific, from a leader: returns once the replica no longer serves clients by the users before a change. */
    public static final int CONFIRM_USERS = 9172;

    /** RingMQ-specific, from a replica to a leader: returns the next revocation that the replica's ring has missed. */
    public static final int TAKE_HINT = 9173;

    /** Moves the message that blocks an ordered queue or a lite topic to its group's dead letters. */
    public static final int PARK_MESSAGE = 9177;

    /**
     * RingMQ-specific: forwards a gRPC client's call to a replica of its ring, or that replica's command to the client.
     */
    public static final int RELAY_GRPC = 9181;

    /** RingMQ-specific: returns the value of a key in a table. */
    public static final int GET_TABLE_KEY = 9201;

    /** RingMQ-specific: returns a page of a table's keys with a given prefix. */
    public static final int GET_TABLE_RANGE = 9202;

    /** RingMQ-specific: a long poll for the changes to a table after a revision. */
    public static final int GET_TABLE_CHANGES = 9203;

    /** RingMQ-specific: commits a {@code StepBody}. The request is idempotent if it has {@code SequenceFields}. */
    public static final int COMMIT_STEP = 9204;

    /** RingMQ-specific: returns a page of the tables of a ring. */
    public static final int LIST_TABLES = 9205;

    /** RingMQ-specific: returns the statistics of a table. */
    public static final int DESCRIBE_TABLE = 9206;

    /** RingMQ-specific: creates, changes or deletes the quota of a user, a topic or a group. */
    public static final int SET_QUOTA = 9211;

    /** RingMQ-specific: returns all quotas with their use. */
    public static final int LIST_QUOTAS = 9212;

    /** Lists the groups that read a ring's topics, with the messages that each has not consumed. */
    public static final int LIST_BACKLOGS = 9231;

    /** RingMQ-specific: returns a page of a {@code StorageBody}, which tells what fills a ring's disks. */
    public static final int DESCRIBE_STORAGE = 9232;

    /** RingMQ-specific: deletes all messages in the queues of a topic. */
    public static final int PURGE_TOPIC = 9233;

    /** RingMQ-specific: returns the recorded losses of a ring, as a list of {@code LossBody}. */
    public static final int LIST_LOSSES = 9234;

    /** RingMQ-specific: forgets recorded losses. */
    public static final int DISMISS_LOSSES = 9235;

    /** RingMQ-specific, between the replicas of a ring: returns consecutive messages of a queue as they are stored. */
    public static final int READ_STORED_MESSAGES = 9236;

    /** RingMQ-specific, handled by the transport: checks that the peer is alive and how far it has read. */
    public static final int PING = 9301;

    public static final int POP_MESSAGE = 200050;
    public static final int ACK_MESSAGE = 200051;
    public static final int PEEK_MESSAGE = 200052;
    public static final int CHANGE_MESSAGE_INVISIBLETIME = 200053;
    public static final int NOTIFICATION = 200054;
    public static final int POLLING_INFO = 200055;
    public static final int POP_ROLLBACK = 200056;
    public static final int POP_LITE_MESSAGE = 200070;
    public static final int LITE_SUBSCRIPTION_CTL = 200071;
    public static final int ACK_LITE_MESSAGE = 200072;
    public static final int NOTIFY_UNSUBSCRIBE_LITE = 200073;
    public static final int GET_BROKER_LITE_INFO = 200074;
    public static final int GET_PARENT_TOPIC_INFO = 200075;
    public static final int GET_LITE_TOPIC_INFO = 200076;
    public static final int GET_LITE_CLIENT_INFO = 200077;
    public static final int GET_LITE_GROUP_INFO = 200078;
    public static final int TRIGGER_LITE_DISPATCH = 200079;
    public static final int BATCH_ACK_MESSAGE = 200151;

    private RequestCode() {}
}
