package io.ringmq.remoting.transport;

import io.ringmq.remoting.access.Access;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.BatchBody;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The properties of one request code. Dispatch, flow control, forwarding, retries and access control all read them here.
 * {@link RequestSpecs} has a row for each code that a ring or a nameserver serves.
 *
 * @param timeoutMs the timeout of a forwarded request, in addition to the hold time of a long poll
 * @param maxWaitMs the longest time that a request waits in all queues of a node together; see {@link Deadlines}
 * @param holdField the header field with the time for which a long poll may wait; null for other requests
 */
public record RequestSpec(
        int code,
        Server server,
        Cost cost,
        ForwardingPolicy forwarding,
        long timeoutMs,
        Lane lane,
        long maxWaitMs,
        @Nullable String holdField,
        Set<Trait> traits,
        Access access) {
    /** The version number in the requests of RocketMQ 5.0.0. */
    private static final int JAVA_5_0_0 = 413;

    /** The size up to which an unexpected body is ignored, because a client might send "{}" or "null". */
    public static final int IGNORED_BODY_BYTES = 256;

    /** The size up to which a request never waits for memory at the server, however its header is escaped. */
    private static final int SMALL_BYTES = 60 << 10;

    private static final int MAX_BYTES_PER_CHAR = 6;

    private static final long MAX_HOLD_MS = 30_000;

    /** About the size of the fields and properties that a ring adds to each message. */
    private static final int STORED_OVERHEAD_BYTES = 200;

    /** All rows. */
    public static final List<RequestSpec> ALL = RequestSpecs.create();

    /** The rows are indexed by the low bits of their codes, so that a lookup allocates nothing. */
    private static final int INDEX_MASK = (1 << 14) - 1;

    private static final @Nullable RequestSpec[] INDEX = index();

    /** The kind of server that serves a request. */
    public enum Server {
        RING,
        NAMESERVER
    }

    /** A property that a request code has or lacks. */
    public enum Trait {
        /** The request may be sent again, even if a leader has executed it or executes the first copy later. */
        IDEMPOTENT,
        /** A follower forwards the request only if the ring is behind one address. */
        ONE_ADDRESS,
        /** Any replica serves the request, and the handler decides when to forward it instead. */
        BY_HANDLER,
        /** No handler reads a body, whose memory would be held until the response. */
        NO_BODY,
        /** The body is a list, whose decoded items take several times its size until the response is sent. */
        LIST_BODY,
        /** A large body consists of message bodies, which are copied or ignored instead of parsed. */
        MESSAGE_BODY,
        /**
         * The response grows with the data on the server. Pulls and pops lack this trait, because their size is known
         * before they read.
         */
        LARGE_RESPONSE,
        /** The request changes nothing, and its handler reserves the memory for a response that may be large. */
        READ_ONLY,
        /** The response is small, and waits only for the log. */
        QUICK,
        /** Stock consumers send the request during a rebalance, sequentially and with a short timeout. */
        REBALANCE
    }

    private static @Nullable RequestSpec[] index() {
        @Nullable RequestSpec[] index = new RequestSpec[INDEX_MASK + 1];
        for (RequestSpec row : ALL) {
            if (index[row.code & INDEX_MASK] != null) {
                throw new IllegalStateException("request code " + row.code + " collides with an earlier row");
            }
            index[row.code & INDEX_MASK] = row;
        }
        return index;
    }

    static @Nullable RequestSpec find(int code) {
        RequestSpec row = INDEX[code & INDEX_MASK];
        return row != null && row.code == code ? row : null;
    }

    /**
     * Returns the row of a code.
     *
     * @throws IllegalArgumentException if the code has none
     */
    public static RequestSpec of(int code) {
        RequestSpec row = find(code);
        if (row == null) {
            throw new IllegalArgumentException("request code " + code + " has no row in RequestSpecs");
        }
        return row;
    }

    /** Returns whether a code has a trait. An unknown code has none. */
    public static boolean has(int code, Trait trait) {
        RequestSpec row = find(code);
        return row != null && row.traits.contains(trait);
    }

    /** Returns whether a request is one-way, although its only effect would be a response that may be large. */
    static boolean isUnreadQuery(Command request) {
        return request.isOneway()
                && (has(request.code(), Trait.READ_ONLY) || has(request.code(), Trait.LARGE_RESPONSE));
    }

    /** Returns whether a request with this code may wait for messages. */
    public static boolean isLongPoll(int code) {
        RequestSpec row = find(code);
        return row != null && row.holdField != null;
    }

    /** Returns how long a leader holds a request of this code at most if there are no messages. */
    public long holdMs(Command request) {
        long wantedMs = holdField == null ? 0 : new HeaderReader(request).number(holdField, 0);
        return Math.max(0, Math.min(wantedMs, MAX_HOLD_MS));
    }

    /** Returns whether a request could delay others. It cannot if it is small and {@link Trait#QUICK}. */
    public static boolean isBulky(Command request) {
        return !has(request.code(), Trait.QUICK)
                || request.body().remaining() + (long) MAX_BYTES_PER_CHAR * CommandCodec.estimatedHeadBytes(request)
                        > SMALL_BYTES
                || (SendMessageHeader.isBatch(request) && storedBytes(request) > SMALL_BYTES);
    }

    /** Returns whether a request counts against the limit of {@link Lane#WRITES}. */
    public static boolean isBatchOrStep(Command request) {
        return request.code() == RequestCode.COMMIT_STEP || SendMessageHeader.isBatch(request);
    }

    /** Estimates the size of a step or a batch in the log, where each message has a copy of the batch's properties. */
    public static long storedBytes(Command send) {
        if (send.code() == RequestCode.COMMIT_STEP) {
            return send.body().remaining();
        }
        long addedBytes = STORED_OVERHEAD_BYTES
                + (long) SendMessageHeader.properties(send).length();
        return send.body().remaining() + addedBytes * BatchBody.count(send.body());
    }

    /**
     * Returns whether a request must time out rather than get a response with this code, because its client would skip messages. The Go client
     * commits past a failed message after any response to its send-back. A Java client before 5.0 takes any failure of an offset query for
     * a new group, and starts at the end.
     */
    static boolean mustNotGet(Command request, int responseCode) {
        boolean isOldQuery = request.code() == RequestCode.QUERY_CONSUMER_OFFSET
                && request.language() == Language.JAVA
                && request.version() < JAVA_5_0_0;
        return responseCode != ResponseCode.SUCCESS
                && (isGoSendBack(request) || (isOldQuery && responseCode != ResponseCode.QUERY_NOT_FOUND))
                && !Origin.isForwarded(request);
    }

    /**
     * Returns whether a request has a body although its code has {@link Trait#NO_BODY}. Go clients before 2.1.1 attach the
     * message's body to a send-back, so that body is expected.
     */
    public static boolean hasUnexpectedBody(Command request) {
        return request.body().remaining() > IGNORED_BODY_BYTES
                && has(request.code(), Trait.NO_BODY)
                && !isGoSendBack(request);
    }

    /** Returns whether a request may carry messages that its sender sends again after a timeout, and that would then be stored out of order. */
    static boolean isResent(Command request) {
        RequestSpec spec = find(request.code());
        return !request.isOneway()
                && (request.code() == RequestCode.RELAY_GRPC
                        || (spec != null && spec.forwarding() == ForwardingPolicy.SEND));
    }

    private static boolean isGoSendBack(Command request) {
        return request.code() == RequestCode.CONSUMER_SEND_MSG_BACK && request.language() == Language.GO;
    }
}
