package io.ringmq.broker.state;

/** The types of the records in a ring's log. The numbers are stored, so never give one a new meaning. */
public final class RecordType {

    /** A message in the layout of the RocketMQ protocol, with its queue offset and physical offset set to zero. */
    public static final byte MESSAGE = 1;

    public static final byte COMMIT_OFFSETS = 2;
    public static final byte PUT_TOPIC = 3;
    public static final byte DELETE_TOPIC = 4;
    public static final byte PUT_GROUP = 5;
    public static final byte DELETE_GROUP = 6;

    /** Guards the following records, which are applied only if a committed offset has the expected value. */
    public static final byte CONDITION = 7;

    /** Announces the address of a term's leader. */
    public static final byte LEADER_ADDRESS = 8;

    /** Makes the replicas compute a digest of themselves as of this entry. It changes no state. */
    public static final byte VERIFY = 9;

    /** Acquires or renews an ordered consumer's queue locks. */
    public static final byte LOCK_QUEUES = 10;

    public static final byte UNLOCK_QUEUES = 11;

    /** Removes the locks that have expired by the leader's clock. */
    public static final byte EXPIRE_LOCKS = 12;

    /** Resets the offsets of groups. The payload is the same as that of COMMIT_OFFSETS. */
    public static final byte RESET_OFFSETS = 13;

    /** Replaces the ring's settings that were changed at runtime; see {@link ChangedSettings}. */
    public static final byte PUT_SETTINGS = 14;

    /** Marks groups as idle or active. See {@link ExpiryCommand} for this type and the next. */
    public static final byte MARK_GROUPS = 15;

    public static final byte EXPIRE_GROUP = 16;

    /** Pops messages of a queue for a consumer group. See {@code PopCommand} for all POP types. */
    public static final byte POP_TAKE = 20;

    /** Acknowledges popped messages. */
    public static final byte POP_ACK = 21;

    /** Changes the invisible time of a popped message. */
    public static final byte POP_CHANGE = 22;

    /** Guards the following copy of a popped message, which is applied only if the message is in flight. */
    public static final byte POP_REVIVE = 23;

    /** Sets whether a group consumes a topic by pulling or by popping. */
    public static final byte POP_MODE = 24;

    /** The ordered variant of POP_TAKE. */
    public static final byte POP_TAKE_ORDERED = 25;

    /** The ordered variant of POP_ACK. */
    public static final byte POP_ACK_ORDERED = 26;

    /** The ordered variant of POP_CHANGE. */
    public static final byte POP_CHANGE_ORDERED = 27;

    /** Gives popped messages a new invisible time and a holder. Their handles stay valid. */
    public static final byte POP_RENEW = 28;

    /** The ordered variant of POP_REVIVE. */
    public static final byte POP_REVIVE_ORDERED = 29;

    /** Begins a transaction with a half message. See {@code TransactionCommand} for all transaction types. */
    public static final byte HALF_MESSAGE = 30;

    /** Ends a transaction. The following copy of its message is applied only if the transaction was pending. */
    public static final byte END_TRANSACTION = 31;

    /** Records that a transaction is about to be checked with a producer. */
    public static final byte CHECK_TRANSACTION = 32;

    /** A message that waits for its delivery time. See {@code TimerCommand} for all timer types. */
    public static final byte TIMED_MESSAGE = 40;

    /** Guards the following timed message, which is applied only if its timer is pending. */
    public static final byte FIRE_TIMER = 41;

    /** Cancels the delivery of a timed message. */
    public static final byte RECALL_TIMER = 42;

    /** Records that no timed messages of deleted topics remain. */
    public static final byte TIMERS_SWEPT = 43;

    /**
     * Guards the following messages of a send, which are applied only if the send is not a duplicate; see {@code
     * SendCommand}.
     */
    public static final byte SEND_ONCE = 50;

    /** Registers an idempotent producer. See {@code SendCommand} for this type and the next. */
    public static final byte OPEN_PRODUCER = 51;

    /**
     * Guards the following messages of a send, which are applied only if no message with their sequence numbers was
     * stored.
     */
    public static final byte SEND_SEQUENCED = 52;

    /** A message that is applied only if no send with its unique id was stored before. */
    public static final byte MESSAGE_ONCE = 53;

    /** Like OPEN_PRODUCER, but includes the requesting user and the memory limit for all producers. */
    public static final byte OPEN_OWNED = 54;

    /** Sets how many sends are remembered by their ids. */
    public static final byte SENT_BOUND = 55;

    /** Stores a user with its policies. See {@code UserCommand} for this type and the next. */
    public static final byte PUT_USER = 60;

    public static final byte DELETE_USER = 61;

    /** Raises the level of the ring; see {@link FeatureLevel}. Proposed only when all members support that level. */
    public static final byte FEATURE_LEVEL = 70;

    /** Like PUT_TOPIC, but a topic that it creates is compacted. */
    public static final byte PUT_COMPACTED_TOPIC = 80;

    /**
     * Guards the following messages, which are applied only if keys have the expected versions and groups the expected
     * offsets; see {@code StepCommand}.
     */
    public static final byte STEP = 81;

    /**
     * Guards the following tombstone, which is applied only if its key is unchanged. See {@code RowCommand} for this
     * type and the next two.
     */
    public static final byte EXPIRE_ROW = 82;

    /** Records that the leader's log no longer has the messages of a compacted queue before an offset. */
    public static final byte MARK_ROWS = 83;

    /** Removes tombstones that have been retained long enough. */
    public static final byte DROP_TOMBSTONES = 84;

    /** Records that the ring was founded or restored. See {@link RingHistory} for this type and the next. */
    public static final byte RAISE_INCARNATION = 90;

    /** Raises the versions of a table above those that it had in another ring. */
    public static final byte RAISE_VERSIONS = 91;

    /** Like STEP, but includes the epoch of the progress that it moves. */
    public static final byte STEP_WITH_EPOCHS = 92;

    /** Records a reading of the leader's clocks; see {@link RingTime}. */
    public static final byte RING_TIME = 95;

    /** Discards pending retries of a group; see {@link RetryFence}. */
    public static final byte FENCE_RETRIES = 100;

    /**
     * Reserves row budget for messages that were stored under {@link OldRule#NO_ROW_RESERVATIONS}. See {@code RowReservationCommand} for this type
     * and the next.
     */
    public static final byte HOLD_ROWS = 105;

    /** Releases the row budget of delayed messages that are no longer waiting. */
    public static final byte RELEASE_ROWS = 106;

    /** Creates, changes or deletes a quota; see {@code Quota}. */
    public static final byte SET_QUOTA = 110;

    /** Hides messages that have outlasted their topic's retention. See {@link ArchiveCommand} for this type and the next three. */
    public static final byte EXPIRE_MESSAGES = 120;

    /** Adds an uploaded pack to the archive of a topic. */
    public static final byte ADD_PACK = 121;

    /** Sets the part of the log that replicas keep until it is archived. */
    public static final byte HOLD_LOG = 122;

    /** Lets the leader delete expired packs and orphans from the store. */
    public static final byte RELEASE_PACKS = 123;

    /** Raises the starts of a topic's queues, and records who loses messages. See {@link RetentionCommand} for this type and the next three. */
    public static final byte TRIM_QUEUES = 111;

    /** Dates the full segments, and lets the replicas release the front of their logs. */
    public static final byte RELEASE_LOG = 112;

    /** Remembers or forgets groups that read a topic without having offsets in it. */
    public static final byte NOTE_READERS = 113;

    /** Forgets recorded losses. */
    public static final byte DISMISS_LOSSES = 114;

    /** Notes that a topic is consumed in order, or that no other ring has it. See {@code OrderedTopics}. */
    public static final byte MARK_TOPIC = 115;

    /** Notes or forgets a revocation that another ring has missed. See {@code Hints}. */
    public static final byte HINT_USER = 116;

    /** Notes for how many members a group's route needs watch queues. See {@code WatchedGroups}. */
    public static final byte WATCH_GROUP = 117;

    /** Changes a client's subscriptions to lite topics. See {@code LiteCommand} for this type and the next two. */
    public static final byte LITE_SUBSCRIBE = 71;

    /** Moves a group in one lite topic. */
    public static final byte LITE_RESET = 72;

    /** Trims and expires lite topics, and carries the resets of groups to them. */
    public static final byte LITE_SWEEP = 73;

    /** Pops a batch from each of several lite topics. See {@code LitePopCommand} for this type and the next two. */
    public static final byte LITE_TAKE = 74;

    /** Hides the batch of a lite topic for a time, without counting the attempt. */
    public static final byte LITE_SUSPEND = 75;

    /** Ends a batch of a lite topic whose invisible time is over. */
    public static final byte LITE_RELEASE = 76;

    /** Keeps the needed messages of lite topics, so that their parent's start can pass them; see {@code LiteCommand}. */
    public static final byte LITE_KEEP = 77;

    /** Moves a group past its first unfinished message of a lite topic, and guards the following dead letter. */
    public static final byte LITE_PARK = 78;

    /** The position of the message in the payload of TIMED_MESSAGE. */
    public static final int TIMED_MESSAGE_POSITION = 1 + Long.BYTES + Long.BYTES;

    private RecordType() {}

    /**
     * Returns the {@link FeatureLevel} that a ring needs before a record of this type may be proposed. An unlisted type
     * needs the latest level.
     */
    public static int levelOf(byte type) {
        return switch (type) {
            case MESSAGE, COMMIT_OFFSETS, PUT_TOPIC, DELETE_TOPIC, PUT_GROUP, DELETE_GROUP, CONDITION ->
                FeatureLevel.LEVEL_1;
            case LEADER_ADDRESS, VERIFY, LOCK_QUEUES, UNLOCK_QUEUES, EXPIRE_LOCKS, RESET_OFFSETS ->
                FeatureLevel.LEVEL_1;
            case POP_TAKE, POP_ACK, POP_CHANGE, POP_REVIVE, POP_MODE -> FeatureLevel.LEVEL_1;
            case POP_TAKE_ORDERED, POP_ACK_ORDERED, POP_CHANGE_ORDERED -> FeatureLevel.LEVEL_1;
            case HALF_MESSAGE, END_TRANSACTION, CHECK_TRANSACTION -> FeatureLevel.LEVEL_1;
            case TIMED_MESSAGE, FIRE_TIMER, RECALL_TIMER -> FeatureLevel.LEVEL_1;
            case SEND_ONCE, OPEN_PRODUCER, SEND_SEQUENCED, MESSAGE_ONCE -> FeatureLevel.LEVEL_1;
            case PUT_USER, DELETE_USER, FEATURE_LEVEL -> FeatureLevel.LEVEL_1;
            case TIMERS_SWEPT, OPEN_OWNED, SENT_BOUND -> FeatureLevel.LEVEL_2;
            case PUT_SETTINGS, MARK_GROUPS, EXPIRE_GROUP -> FeatureLevel.LEVEL_2;
            case POP_RENEW, POP_REVIVE_ORDERED -> FeatureLevel.LEVEL_2;
            case PUT_COMPACTED_TOPIC, STEP, EXPIRE_ROW, MARK_ROWS, DROP_TOMBSTONES -> FeatureLevel.LEVEL_3;
            case RAISE_INCARNATION, RAISE_VERSIONS, STEP_WITH_EPOCHS -> FeatureLevel.LEVEL_4;
            case RING_TIME, SET_QUOTA -> FeatureLevel.LEVEL_4;
            case HOLD_ROWS, RELEASE_ROWS, FENCE_RETRIES -> FeatureLevel.LEVEL_4;
            case EXPIRE_MESSAGES, ADD_PACK, HOLD_LOG, RELEASE_PACKS -> FeatureLevel.LEVEL_4;
            case LITE_SUBSCRIBE, LITE_RESET, LITE_SWEEP, LITE_TAKE, LITE_SUSPEND, LITE_RELEASE -> FeatureLevel.LEVEL_5;
            case TRIM_QUEUES, RELEASE_LOG, NOTE_READERS, DISMISS_LOSSES, LITE_KEEP -> FeatureLevel.LEVEL_6;
            case LITE_PARK, MARK_TOPIC, HINT_USER, WATCH_GROUP -> FeatureLevel.LEVEL_6;
            default -> FeatureLevel.LATEST;
        };
    }

    /**
     * Returns whether the payload of this type is a message that is appended to its queue when the record is applied.
     */
    public static boolean isMessage(byte type) {
        return type == MESSAGE || type == MESSAGE_ONCE;
    }
}
