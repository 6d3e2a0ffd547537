package io.ringmq.broker.grpc;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Status;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Operation;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.Refusal.Reason;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.pop.ChangeInvisibleTimeOperation;
import io.ringmq.broker.pop.PopFeature;
import io.ringmq.broker.pop.PopReceipt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Implements AckMessage, ChangeInvisibleDuration and ForwardMessageToDeadLetterQueue. The receipt handle names the
 * ring.
 */
final class SettlementRpcs {
    private static final int MAX_ENTRIES = 1_024;
    private static final Status OUT_OF_TIME = Statuses.of(
            Code.PROXY_TIMEOUT, "not acknowledged: the entries before it have used up the time of the call");

    private SettlementRpcs() {}

    static void register(RpcRegistry rpcs) {
        RingTask<AckMessageRequest, AckMessageResponse> acks = rpcs.task(
                MessagingServiceGrpc.getAckMessageMethod(),
                request -> ConsumerRequests.subscribeRights(request.getGroup(), request.getTopic()),
                SettlementRpcs::acknowledge);
        rpcs.onNode(
                MessagingServiceGrpc.getAckMessageMethod(),
                (call, request, outcome) -> acknowledgeByRing(acks, call, request, outcome));
        RingTask<ChangeInvisibleDurationRequest, ChangeInvisibleDurationResponse> changes = rpcs.task(
                MessagingServiceGrpc.getChangeInvisibleDurationMethod(),
                request -> ConsumerRequests.subscribeRights(request.getGroup(), request.getTopic()),
                SettlementRpcs::change);
        rpcs.onNode(
                MessagingServiceGrpc.getChangeInvisibleDurationMethod(),
                (call, request, outcome) -> changeOrEcho(changes, call, request, outcome));
        rpcs.onRing(
                MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(),
                request -> handle(request.getReceiptHandle(), request.getGroup(), request.getTopic())
                        .ring(),
                request -> ConsumerRequests.subscribeRights(request.getGroup(), request.getTopic()),
                SettlementRpcs::deadLetter);
    }

    private static GrpcReceiptHandle handle(String text, Resource group, Resource topic) {
        return GrpcReceiptHandle.parse(text, ResourceNames.group(group), ResourceNames.consumableTopic(topic));
    }

    /**
     * Splits an acknowledgement by ring. Each entry gets its own status, and entries with an invalid handle are sent to
     * no ring.
     */
    private static void acknowledgeByRing(
            RingTask<AckMessageRequest, AckMessageResponse> task,
            GrpcCall call,
            AckMessageRequest request,
            Outcome<List<AckMessageResponse>> outcome) {
        String group = ResourceNames.group(request.getGroup());
        String topic = ResourceNames.consumableTopic(request.getTopic());
        requireEntries(request);
        Status[] statuses = new Status[request.getEntriesCount()];
        Map<String, List<Integer>> byRing = new HashMap<>(2);
        for (int i = 0; i < statuses.length; i++) {
            try {
                String ring = GrpcReceiptHandle.parse(request.getEntries(i).getReceiptHandle(), group, topic)
                        .ring();
                byRing.computeIfAbsent(ring, any -> new ArrayList<>()).add(i);
            } catch (CodedException e) {
                statuses[i] = e.status();
            }
        }
        List<Consumer<Outcome<Done>>> parts = new ArrayList<>();
        byRing.forEach((ring, indexes) -> parts.add(done -> {
            // Copy only the names, because a long namespace would be written once for each ring.
            AckMessageRequest.Builder part = AckMessageRequest.newBuilder();
            part.getGroupBuilder().setName(group);
            part.getTopicBuilder().setName(topic);
            indexes.forEach(index -> part.addEntries(request.getEntries(index)));
            Consumer<IntFunction<Status>> ended = statusAt -> {
                IntStream.range(0, indexes.size()).forEach(i -> statuses[indexes.get(i)] = statusAt.apply(i));
                done.done(Done.DONE);
            };
            task.run(
                    call,
                    ring,
                    part.build(),
                    Statuses.outcome(
                            response -> ended.accept(
                                    i -> response.get(0).getEntries(i).getStatus()),
                            status -> ended.accept(i -> status)));
        }));
        Join.all(parts, outcome.from(all -> toResponse(request, List.of(statuses))));
    }

    private static void requireEntries(AckMessageRequest request) {
        if (request.getEntriesCount() < 1 || request.getEntriesCount() > MAX_ENTRIES) {
            throw new CodedException(
                    Code.BAD_REQUEST,
                    "a request acknowledges 1 to " + MAX_ENTRIES + " messages, not " + request.getEntriesCount());
        }
    }

    private static void acknowledge(
            RingCall call, AckMessageRequest request, Outcome<List<AckMessageResponse>> outcome) {
        requireEntries(request);
        Operation<PopReceipt, Done> acknowledge = call.feature(PopFeature.class).acknowledge();
        List<Consumer<Outcome<Status>>> entries = new ArrayList<>();
        for (AckMessageEntry entry : request.getEntriesList()) {
            PopReceipt receipt = handle(entry.getReceiptHandle(), request.getGroup(), request.getTopic())
                    .receipt();
            entries.add(responding -> call.runIdempotent(
                    acknowledge,
                    receipt,
                    invalidHandleIfDeleted(Statuses.outcome(done -> responding.done(Statuses.OK), responding::done))));
        }
        inBatches(call, entries, new ArrayList<>(), outcome.from(statuses -> toResponse(request, statuses)));
    }

    /** Runs the entries that have no status yet, a few at a time, while the next batch can finish before the deadline. */
    static void inBatches(
            RingCall call,
            List<Consumer<Outcome<Status>>> entries,
            List<Status> statuses,
            Outcome<List<Status>> outcome) {
        Consumer<Status> endWith = remainingStatus -> {
            statuses.addAll(Collections.nCopies(entries.size() - statuses.size(), remainingStatus));
            outcome.done(statuses);
        };
        int end = Math.min(statuses.size() + RingCall.MAX_IN_FLIGHT, entries.size());
        if (!statuses.isEmpty() && !call.hasTimeForPart()) {
            endWith.accept(OUT_OF_TIME);
            return;
        }
        Join.all(entries.subList(statuses.size(), end), call.timingPart(outcome.after(batch -> {
            statuses.addAll(batch);
            if (end == entries.size()) {
                outcome.done(statuses);
            } else {
                call.onWorker(
                        Statuses.outcome(nothing -> {}, endWith), () -> inBatches(call, entries, statuses, outcome));
            }
        })));
    }

    private static List<AckMessageResponse> toResponse(AckMessageRequest request, List<Status> statuses) {
        Status first = statuses.get(0);
        boolean areAlike = statuses.stream().allMatch(status -> status.getCode() == first.getCode());
        AckMessageResponse.Builder response = AckMessageResponse.newBuilder()
                .setStatus(areAlike ? first : Statuses.of(Code.MULTIPLE_RESULTS, "see the status of each entry"));
        for (int i = 0; i < statuses.size(); i++) {
            response.addEntriesBuilder()
                    .setMessageId(request.getEntries(i).getMessageId())
                    .setReceiptHandle(request.getEntries(i).getReceiptHandle())
                    .setStatus(statuses.get(i));
        }
        return List.of(response.build());
    }

    /**
     * Changes the invisible time, and echoes the old handle on failure because the Java client adopts the response's
     * handle even then.
     */
    private static void changeOrEcho(
            RingTask<ChangeInvisibleDurationRequest, ChangeInvisibleDurationResponse> task,
            GrpcCall call,
            ChangeInvisibleDurationRequest request,
            Outcome<List<ChangeInvisibleDurationResponse>> outcome) {
        String text = request.getReceiptHandle();
        task.run(
                call,
                handle(text, request.getGroup(), request.getTopic()).ring(),
                request,
                Statuses.outcome(outcome::done, status -> outcome.done(changeResponse(status, text))));
    }

    private static void change(
            RingCall call,
            ChangeInvisibleDurationRequest request,
            Outcome<List<ChangeInvisibleDurationResponse>> outcome) {
        GrpcReceiptHandle handle = handle(request.getReceiptHandle(), request.getGroup(), request.getTopic());
        ChangeInvisibleTimeOperation.Request change = new ChangeInvisibleTimeOperation.Request(
                handle.receipt(),
                ConsumerRequests.invisibleMs(request.getInvisibleDuration(), 0),
                request.getSuspend());
        Outcome<ChangeInvisibleTimeOperation.Result> responding = outcome.from(changed -> changeResponse(
                Statuses.OK,
                new GrpcReceiptHandle(handle.ring(), changed.receipt())
                        .encode(request.getTopic().getName())));
        call.runIdempotent(call.feature(PopFeature.class).change(), change, invalidHandleIfDeleted(responding));
    }

    private static List<ChangeInvisibleDurationResponse> changeResponse(Status status, String handle) {
        return List.of(ChangeInvisibleDurationResponse.newBuilder()
                .setStatus(status)
                .setReceiptHandle(handle)
                .build());
    }

    /**
     * Moves a message to the dead-letter topic. Clients retry this until the response is OK, and consume nothing else
     * from the queue meanwhile.
     */
    static void deadLetter(
            RingCall call,
            ForwardMessageToDeadLetterQueueRequest request,
            Outcome<List<ForwardMessageToDeadLetterQueueResponse>> outcome) {
        PopReceipt receipt = handle(request.getReceiptHandle(), request.getGroup(), request.getTopic())
                .receipt();
        Outcome<Done> responding = outcome.from(done -> List.of(ForwardMessageToDeadLetterQueueResponse.newBuilder()
                .setStatus(Statuses.OK)
                .build()));
        moveToDeadLetters(call, receipt, responding);
    }

    /** Makes a dead letter of a message, unless it is no longer in flight. Retries once after an unknown outcome. */
    static void moveToDeadLetters(RingCall call, PopReceipt receipt, Outcome<Done> outcome) {
        Operation<PopReceipt, Done> move = call.feature(PopFeature.class).deadLetter();
        // A retry finds that the first attempt has moved the message, so each attempt takes that as success.
        call.runIdempotent(
                (same, message, attempt) -> move.run(same, message, doneIfNotInFlight(attempt)), receipt, outcome);
    }

    /** Reports a deleted topic or queue as INVALID_RECEIPT_HANDLE, the only code at which a consumer stops retrying. */
    private static <T> Outcome<T> invalidHandleIfDeleted(Outcome<T> outcome) {
        return ifNotInFlight(outcome, refusal -> outcome.refused(new Refusal(Reason.NOT_IN_FLIGHT, refusal.text())));
    }

    /** Treats "no longer in flight" as success, for operations that are then unnecessary. */
    static Outcome<Done> doneIfNotInFlight(Outcome<Done> outcome) {
        return ifNotInFlight(outcome, refusal -> outcome.done(Done.DONE));
    }

    private static <T> Outcome<T> ifNotInFlight(Outcome<T> outcome, Consumer<Refusal> then) {
        return new Outcome.Step<>(outcome) {
            @Override
            public void done(T result) {
                outcome.done(result);
            }

            @Override
            public void refused(Refusal refusal) {
                switch (refusal.reason()) {
                    case NOT_IN_FLIGHT, UNKNOWN_TOPIC, ILLEGAL_QUEUE -> then.accept(refusal);
                    default -> outcome.refused(refusal);
                }
            }

            @Override
            public void failed(RuntimeException failure) {
                if (failure instanceof RefusedException thrown) {
                    refused(thrown.refusal());
                } else {
                    outcome.failed(failure);
                }
            }
        };
    }
}
