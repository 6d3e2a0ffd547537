package io.ringmq.bench.load.feature;

import io.ringmq.bench.load.client.SendFailedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of one client library, which read from the topic of its endpoint. It checks no results. A call throws a {@link
 * SendFailedException} if the system refuses it or does not respond, and an {@link UnsupportedOperationException} if the library
 * does not have it. Thread-safe.
 */
public interface FeatureClient extends AutoCloseable {
    /** The most messages that a read returns. */
    int BATCH = 32;

    /** Long, so that a load does not fail because of its own queueing. */
    Duration TIMEOUT = Duration.ofSeconds(10);

    /** The longest that RocketMQ's proxy allows. RocketMQ looks at each popped message again after this time. */
    Duration INVISIBLE = Duration.ofHours(12);

    /** Sends a message, and returns whether its acknowledgement has a recall handle. */
    boolean send(Outgoing message) throws SendFailedException, InterruptedException;

    /** Starts a send, whose result completes within the timeout. */
    CompletableFuture<?> sendAsync(Outgoing message) throws SendFailedException, InterruptedException;

    /** Sends a message in a transaction, and commits it. */
    void transact(Outgoing message) throws SendFailedException, InterruptedException;

    /** Starts a consumer that replies to each request with its body, until this client is closed. */
    default void startReplier(String group) throws SendFailedException, InterruptedException {
        throw lacks("replies");
    }

    /** Sends a request, and returns the body of its reply. The replier must have been started. */
    default byte[] request(Outgoing message) throws SendFailedException, InterruptedException {
        throw lacks("requests");
    }

    default List<Received> queryByKey(String key) throws SendFailedException, InterruptedException {
        throw lacks("queries");
    }

    /** Opens a cursor at the start of a queue. It is closed with this client. */
    default Cursor openCursor(int queueId, Selection selection) throws SendFailedException, InterruptedException {
        throw lacks("pulls");
    }

    /**
     * Starts the only consumer of a group that begins at the first message.
     *
     * @param queueId the queue to pop, if the library lets it choose
     * @param ordered whether to pop in order, if that is not a setting of the group
     */
    Popper openPopper(String group, int queueId, boolean ordered) throws SendFailedException, InterruptedException;

    default Retries retries() {
        throw lacks("call to send a message back");
    }

    @Override
    void close();

    private static UnsupportedOperationException lacks(String what) {
        return new UnsupportedOperationException("this client has no " + what);
    }

    /** A filter: an expression of tags, or a condition in SQL. */
    record Selection(String expression, boolean isSql) {
        static final Selection ALL = new Selection("*", false);
    }

    /** A position in one queue. Not thread-safe. */
    interface Cursor {
        /** Returns the next messages, which may be none, and advances past them. */
        List<Received> next() throws SendFailedException, InterruptedException;

        /** Returns whether the last call of {@link #next} has reached the end of the queue. */
        boolean isAtEnd();

        void seek(long offset) throws SendFailedException;

        /** Asks for the first offset that was stored at or after a time. */
        long offsetAt(long timeMs) throws SendFailedException, InterruptedException;
    }

    /** A consumer that pops. Not thread-safe. */
    interface Popper extends AutoCloseable {
        /** Returns whether it pops from every queue, instead of the one that it was given. */
        boolean hasAllQueues();

        /** Pops messages, which may be none, and acknowledges each by a call of its own. */
        List<Received> popAndAcknowledge() throws SendFailedException, InterruptedException;

        @Override
        void close();
    }

    /** The retries of one consumer group. Thread-safe. */
    interface Retries {
        /** Pulls messages that can be sent back. They do not keep their bodies. */
        List<Retry> pull(int queueId, long offset) throws SendFailedException, InterruptedException;

        /** Pulls from the retry topic, and waits for a while if that has nothing at the offset. */
        List<Received> pullRedelivered(long offset) throws SendFailedException, InterruptedException;
    }

    /** A message that can be sent back any number of times. */
    interface Retry {
        long number();

        void sendBack(int delayLevel) throws SendFailedException, InterruptedException;
    }
}
