package io.ringmq.client.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ringmq.remoting.body.ClientBodies.LockBatchBody;
import io.ringmq.remoting.body.ClientBodies.LockBatchResponseBody;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.UpdateConsumerOffsetHeader;
import io.ringmq.remoting.header.PullHeaders.PullMessageResponseHeader;
import io.ringmq.remoting.header.SendHeaders.ConsumerSendMessageBackHeader;
import io.ringmq.remoting.header.SendHeaders.SendMessageHeader;
import io.ringmq.remoting.message.MessageProperties;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Responder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class OrderedConsumerTest extends ConsumerFixture {
    private static final long REFUSED = 0;
    private static final long FAILING = -1;

    private final AtomicLong uptimeMs = new AtomicLong();
    /** The ring's response to a lock request. */
    private final AtomicLong epoch = new AtomicLong(7);

    private final CompletableFuture<Long> committedAtUnlock = new CompletableFuture<>();
    private final CountDownLatch release = new CountDownLatch(1);

    @BeforeEach
    void serveLocks() {
        route();
        broker.node()
                .on(RequestCode.LOCK_BATCH_MQ, this::lock)
                .on(RequestCode.UNLOCK_BATCH_MQ, (request, responder) -> {
                    committedAtUnlock.complete(broker.committed());
                    responder.reply(request.reply(ResponseCode.SUCCESS, null));
                });
    }

    @Test
    void listenerIsCalledSequentiallyInQueueOrder() throws Exception {
        List<String> bodies = IntStream.range(0, 300).mapToObj(i -> i + "-").toList();
        store(bodies.toArray(String[]::new));
        AtomicInteger atWork = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        PushConsumer consumer = open(ordered()
                .buffer(40, 1 << 20)
                .listener(message -> {
                    most.accumulateAndGet(atWork.incrementAndGet(), Math::max);
                    take(message);
                    atWork.decrementAndGet();
                    return ConsumeOutcome.CONSUMED;
                })
                .start());
        assertEquals(bodies.stream().map(body -> body + 0).toList(), next(300));
        consumer.close();
        assertEquals(1, most.get());
        assertEquals(300L, committedAtUnlock.get());
    }

    @Test
    void aFailingMessageBlocksItsQueueIndefinitely() throws Exception {
        store("a", "b", "c");
        open(ordered().listener(message -> failing(message, "b", 20)).start());
        List<String> deliveries = next(23);
        assertEquals(List.of("a0", "b0", "b1"), deliveries.subList(0, 3));
        assertEquals(List.of("b20", "c0"), deliveries.subList(21, 23));
        assertEquals(List.of(), requests(RequestCode.CONSUMER_SEND_MSG_BACK));
    }

    @Test
    void queueResumesOnlyAfterAFailedBatchIsFullyDeadLettered() throws Exception {
        AtomicInteger requested = new AtomicInteger();
        broker.node().on(RequestCode.CONSUMER_SEND_MSG_BACK, (request, responder) -> {
            int code = requested.incrementAndGet() == 2 ? ResponseCode.SYSTEM_ERROR : ResponseCode.SUCCESS;
            responder.reply(request.reply(code, null));
        });
        store("a", "b", "c");
        open(ordered()
                .maxReconsumeTimes(1)
                .batchListener(2, messages -> {
                    received.addAll(messages);
                    return messages.size() == 2 ? ConsumeOutcome.RETRY_LATER : ConsumeOutcome.CONSUMED;
                })
                .start());
        assertEquals(List.of("a0", "b0", "a1", "b1", "c0"), next(5));
        assertEquals(
                List.of("1000 at -1", "1001 at -1", "1001 at -1"),
                requests(RequestCode.CONSUMER_SEND_MSG_BACK).stream()
                        .map(ConsumerSendMessageBackHeader::parse)
                        .map(back -> back.physicalOffset() + " at " + back.delayLevel())
                        .toList());
    }

    @Test
    void aMessageThatTheRingNoLongerHasBecomesADeadLetterAsACopy() throws Exception {
        broker.node()
                .on(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        (request, responder) ->
                                responder.reply(request.reply(ResponseCode.SYSTEM_ERROR, "no message starts at 1000")))
                .on(
                        RequestCode.SEND_MESSAGE_V2,
                        (request, responder) -> responder.reply(request.reply(ResponseCode.SUCCESS, null)));
        store("a", "b");
        open(ordered()
                .maxReconsumeTimes(1)
                .listener(message -> failing(message, "a", 20))
                .start());
        assertEquals(List.of("a0", "a1", "b0"), next(3));

        Command copy = requests(RequestCode.SEND_MESSAGE_V2).get(0);
        SendMessageHeader header = SendMessageHeader.parse(copy);
        assertEquals("%RETRY%cg", header.topic());
        assertEquals(1, header.reconsumeTimes());
        assertEquals(0, header.maxReconsumeTimes());
        assertEquals("T", MessageProperties.find(header.properties(), PropertyNames.RETRY_TOPIC));
        assertEquals(StandardCharsets.UTF_8.encode("a"), copy.body());
    }

    @Test
    void aQueueIsNotReadBeforeItsLockIsGranted() throws Exception {
        epoch.set(REFUSED);
        store("a", "b");
        open(ordered().start());
        awaitLockRequests(2);
        assertEquals(List.of(), requests(RequestCode.PULL_MESSAGE));
        broker.commit(1);
        epoch.set(8);
        assertEquals("b in 8", withEpoch(received.take()));
    }

    @Test
    void lockIsHeldUntilListenerReturnsAndOffsetIsCommitted() throws Exception {
        startAndBlockInFirstOf("a", "b");
        broker.addMember("!");
        int lists = requests(RequestCode.GET_CONSUMER_LIST_BY_GROUP).size();
        await(() -> requests(RequestCode.GET_CONSUMER_LIST_BY_GROUP).size() > lists
                && !requests(RequestCode.UPDATE_CONSUMER_OFFSET).isEmpty());
        uptimeMs.addAndGet(RingLocks.RENEW_MS);
        await(() -> requests(RequestCode.LOCK_BATCH_MQ).size() == 2);
        assertEquals(List.of(), requests(RequestCode.UNLOCK_BATCH_MQ));
        release.countDown();
        assertEquals(1L, committedAtUnlock.get());
        assertNull(received.poll());
    }

    @Test
    void commitAndUnlockCannotWaitAtAFollower() throws Exception {
        startAndBlockInFirstOf("a", "b");
        broker.addMember("!");
        release.countDown();
        committedAtUnlock.get();

        for (int code : List.of(RequestCode.UPDATE_CONSUMER_OFFSET, RequestCode.UNLOCK_BATCH_MQ)) {
            assertEquals(
                    List.of(true),
                    requests(code).stream()
                            .map(LeaderFields::isRedirectable)
                            .distinct()
                            .toList());
        }
    }

    @Test
    void expiredLeasePausesTheQueueUntilItsEpochIsRegranted() throws Exception {
        startAndBlockInFirstOf("a", "b");
        epoch.set(FAILING);
        uptimeMs.addAndGet(Lease.LIFE_MS);
        release.countDown();
        awaitLockRequests(2);
        assertNull(received.poll());
        epoch.set(7);
        assertEquals("b in 7", withEpoch(received.take()));
    }

    @Test
    void newEpochDropsBufferedMessagesAndCommitsNoOldOffset() throws Exception {
        startAndBlockInFirstOf("a", "b", "c");
        epoch.set(9);
        uptimeMs.addAndGet(2 * Lease.LIFE_MS);
        await(() -> requests(RequestCode.LOCK_BATCH_MQ).size() == 2);
        broker.commit(2);
        release.countDown();
        assertEquals("c in 9", withEpoch(received.take()));
    }

    @Test
    void groupResetDropsBufferedMessages() throws Exception {
        CompletableFuture<Runnable> reset = new CompletableFuture<>();
        broker.beforePull((request, responder, pull) -> {
            PullMessageResponseHeader moved = new PullMessageResponseHeader(0, 0, 0, 3);
            return pull.queueOffset() == 3
                    && reset.complete(() -> responder.reply(
                            request.reply(ResponseCode.PULL_OFFSET_MOVED, null).withHeader(moved)));
        });
        startAndBlockInFirstOf("a", "b", "c");
        reset.get().run();
        await(() -> requests(RequestCode.PULL_MESSAGE).size() >= 4);
        release.countDown();
        assertEquals(List.of("a0", "b0", "c0"), next(3));
    }

    @Test
    void retriedCommitDoesNotPassAConsumerThatHasGoneBack() throws Exception {
        CompletableFuture<Runnable> reset = new CompletableFuture<>();
        broker.beforePull((request, responder, pull) -> {
            PullMessageResponseHeader moved = new PullMessageResponseHeader(0, 0, 0, 1);
            return pull.queueOffset() == 1
                    && reset.complete(() -> responder.reply(
                            request.reply(ResponseCode.PULL_OFFSET_MOVED, null).withHeader(moved)));
        });
        CompletableFuture<Runnable> refusal = new CompletableFuture<>();
        CompletableFuture<Long> retried = new CompletableFuture<>();
        broker.node().on(RequestCode.UPDATE_CONSUMER_OFFSET, (request, responder) -> {
            long offset = UpdateConsumerOffsetHeader.parse(request).offset();
            if (refusal.isDone()) {
                retried.complete(offset);
            }
            if (offset != 1
                    || !refusal.complete(
                            () -> responder.reply(request.reply(ResponseCode.SERVICE_NOT_AVAILABLE, null)))) {
                responder.reply(request.reply(ResponseCode.SUCCESS, null));
            }
        });
        store("a");
        AtomicInteger calls = new AtomicInteger();
        open(ordered()
                .listener(message -> {
                    take(message);
                    if (calls.incrementAndGet() > 1) {
                        release.await();
                    }
                    return ConsumeOutcome.CONSUMED;
                })
                .start());
        Runnable refuse = refusal.get();
        reset.get().run();
        assertEquals(List.of("a0", "a0"), next(2));

        refuse.run();
        long offset = retried.get();
        release.countDown();
        assertEquals(0, offset);
    }

    @Test
    void commitIsNotRetriedAfterItsLockIsLost() throws Exception {
        CompletableFuture<Runnable> refusal = new CompletableFuture<>();
        AtomicInteger attempts = new AtomicInteger();
        broker.node().on(RequestCode.UPDATE_CONSUMER_OFFSET, (request, responder) -> {
            if (UpdateConsumerOffsetHeader.parse(request).offset() == 1 && attempts.incrementAndGet() == 1) {
                refusal.complete(() -> responder.reply(request.reply(ResponseCode.SERVICE_NOT_AVAILABLE, null)));
            } else {
                responder.reply(request.reply(ResponseCode.SUCCESS, null));
            }
        });
        store("a");
        open(ordered()
                .listener(message -> {
                    take(message);
                    if (refusal.isDone()) {
                        release.await();
                    }
                    return ConsumeOutcome.CONSUMED;
                })
                .start());
        Runnable refuse = refusal.get();
        epoch.set(9);
        uptimeMs.addAndGet(RingLocks.RENEW_MS);
        assertEquals(List.of("a0", "a0"), next(2));

        refuse.run();
        assertNull(received.poll(500, TimeUnit.MILLISECONDS));
        int sent = attempts.get();
        release.countDown();
        assertEquals(1, sent);
    }

    /** The periodic commit falls due while the handover's last commit is retried. */
    @Test
    void noCommitFollowsTheUnlock() throws Exception {
        BlockingQueue<Command> late = new LinkedBlockingQueue<>();
        broker.node().on(RequestCode.UPDATE_CONSUMER_OFFSET, (request, responder) -> {
            if (committedAtUnlock.isDone()) {
                late.add(request);
            }
            boolean isStart = UpdateConsumerOffsetHeader.parse(request).offset() == 0;
            responder.reply(request.reply(isStart ? ResponseCode.SUCCESS : ResponseCode.SERVICE_NOT_AVAILABLE, null));
        });
        startAndBlockInFirstOf("a");
        broker.addMember("!");
        release.countDown();

        committedAtUnlock.get();
        assertNull(late.poll(1, TimeUnit.SECONDS));
    }

    @Test
    void aResetDropsAMessageWhoseDeadLetterFails() throws Exception {
        CompletableFuture<Runnable> reset = new CompletableFuture<>();
        broker.beforePull((request, responder, pull) -> pull.queueOffset() == 1
                && reset.complete(() -> responder.reply(request.reply(ResponseCode.PULL_OFFSET_MOVED, null)
                        .withHeader(new PullMessageResponseHeader(0, 2, 0, 3)))));
        CompletableFuture<Boolean> moved = new CompletableFuture<>();
        broker.node()
                .on(
                        RequestCode.CONSUMER_SEND_MSG_BACK,
                        (request, responder) ->
                                moved.thenRun(() -> responder.reply(request.reply(ResponseCode.NO_PERMISSION, null))));
        store("a");
        open(ordered()
                .maxReconsumeTimes(0)
                .listener(message -> failing(message, "a", 9))
                .start());
        await(() ->
                reset.isDone() && !requests(RequestCode.CONSUMER_SEND_MSG_BACK).isEmpty());
        store("b", "c");
        reset.get().run();
        await(() -> requests(RequestCode.PULL_MESSAGE).size() >= 4);

        moved.complete(true);

        assertEquals(List.of("a0", "c0"), next(2));
    }

    @Test
    void aResetUnblocksAQueueWithAFullBuffer() throws Exception {
        resetBehindAMessageThatFails(ordered().buffer(2, 1 << 20));
    }

    @Test
    void aResetToTheNextPullOffsetUnblocksAQueue() throws Exception {
        resetBehindAMessageThatFails(ordered());
    }

    @Test
    void anOffsetThatIsReachedAgainAfterAResetIsStoredAgain() throws Exception {
        store("a", "bad");
        PushConsumer consumer = open(stalling(ordered()).start());
        await(() -> Long.valueOf(1).equals(broker.committed()));
        broker.commit(0);
        endPullsUntilReceived(2);
        assertEquals(List.of("a0", "a0"), next(2));
        consumer.close();
        assertEquals(1L, committedAtUnlock.get());
    }

    @Test
    void broadcastingUsesNoLocksOffsetsOrDeadLetters() throws Exception {
        broker.addMember("!");
        store("a", "b");
        PushConsumer consumer = open(ordered()
                .broadcast()
                .maxReconsumeTimes(1)
                .listener(message -> failing(message, "a", 9))
                .start());
        assertEquals(List.of("a0", "a1", "b0"), next(3));
        consumer.close();
        assertNull(broker.committed());
        assertTrue(requests(RequestCode.LOCK_BATCH_MQ).isEmpty());
        assertTrue(requests(RequestCode.CONSUMER_SEND_MSG_BACK).isEmpty());
    }

    private PushConsumerBuilder ordered() {
        return member().subscribe("T", "*")
                .startAt(StartPosition.EARLIEST)
                .ordered()
                .retryPause(Duration.ofMillis(1))
                .uptime(uptimeMs::get);
    }

    private PushConsumerBuilder stalling(PushConsumerBuilder builder) {
        return builder.retryPause(Duration.ofMillis(20))
                .listener(message -> message.text().equals("bad") ? ConsumeOutcome.RETRY_LATER : take(message));
    }

    /** No pull response reveals these resets. */
    private void resetBehindAMessageThatFails(PushConsumerBuilder builder) throws InterruptedException {
        store("bad", "skipped");
        open(stalling(builder).start());
        await(() -> broker.committed() != null);
        broker.commit(2);
        store("next");
        endPullsUntilReceived(1);
        assertEquals(List.of("next0"), next(1));
    }

    /**
     * A queue has one pull in flight at a time, so it resumes at the new offset only after the pending pull has ended.
     */
    private void endPullsUntilReceived(int count) throws InterruptedException {
        await(() -> {
            broker.endWaitingPulls();
            return received.size() >= count;
        });
    }

    private void startAndBlockInFirstOf(String... bodies) throws InterruptedException {
        store(bodies);
        open(ordered()
                .listener(message -> {
                    take(message);
                    release.await();
                    return ConsumeOutcome.CONSUMED;
                })
                .start());
        assertEquals("a in 7", withEpoch(received.take()));
    }

    private ConsumeOutcome failing(ReceivedMessage message, String body, int times) {
        take(message);
        if (message.text().equals(body) && message.reconsumeTimes() < times) {
            throw new IllegalStateException("on purpose");
        }
        return ConsumeOutcome.CONSUMED;
    }

    private void awaitLockRequests(int more) throws InterruptedException {
        int before = requests(RequestCode.LOCK_BATCH_MQ).size();
        await(() -> requests(RequestCode.LOCK_BATCH_MQ).size() >= before + more);
    }

    private void lock(Command request, Responder responder) {
        long granted = epoch.get();
        LockBatchBody requested = LockBatchBody.decode(request.body());
        responder.reply(request.reply(granted == FAILING ? ResponseCode.SYSTEM_ERROR : ResponseCode.SUCCESS, null)
                .withField(LockBatchResponseBody.EPOCHS_FIELD, granted > 0 ? Long.toString(granted) : "")
                .withBody(new LockBatchResponseBody(granted > 0 ? requested.queues() : List.of()).encode()));
    }

    private static String withEpoch(ReceivedMessage message) {
        return message.text() + " in " + message.lockEpoch();
    }
}
