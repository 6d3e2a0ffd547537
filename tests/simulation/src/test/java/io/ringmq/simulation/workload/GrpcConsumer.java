package io.ringmq.simulation.workload;

import static io.ringmq.simulation.workload.GrpcRequests.duration;
import static io.ringmq.simulation.workload.GrpcRequests.resource;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Assignment;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.GrpcClient;
import io.ringmq.simulation.cluster.Scheduler;
import io.ringmq.simulation.model.PopModel;
import io.ringmq.simulation.model.PopModel.Popped;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.ReceiveModel.Action;
import io.ringmq.simulation.model.ReceiveModel.Delivery;
import io.ringmq.simulation.model.ReceiveModel.Handle;
import io.ringmq.simulation.model.ReceiveModel.Receive;
import io.ringmq.simulation.model.ReceiveModel.Result;
import io.ringmq.simulation.model.ReceiveModel.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simple or push consumer of a {@link GrpcGroup}. It acknowledges early or late, changes invisible times, makes dead
 * letters and uses replaced handles. In the quiet phase it acknowledges everything at once.
 */
final class GrpcConsumer {
    private static final long PAUSE_MS = 500;

    private final GrpcGroup owner;
    private final String machine;
    private final boolean pushes;
    private final RandomGenerator random;
    private final Scheduler scheduler;
    private final Resource group;
    private final Resource topic;
    private final GrpcClient client;
    private final List<MessageQueue> queues = new ArrayList<>();

    GrpcConsumer(GrpcGroup owner, String machine, boolean pushes, RandomGenerator random) {
        this.owner = owner;
        this.machine = machine;
        this.pushes = pushes;
        this.random = random;
        scheduler = owner.simulation.cluster.scheduler;
        group = resource(owner.group.name);
        topic = resource(owner.group.topic);
        Settings settings = GrpcRequests.consumer(
                pushes ? ClientType.PUSH_CONSUMER : ClientType.SIMPLE_CONSUMER,
                group.getName(),
                topic.getName(),
                owner.filter);
        client = new GrpcClient(owner.simulation.cluster, machine, settings, command -> {}, random);
        keepRouting();
    }

    /** Stops this consumer, and returns its successor, which has another client id. */
    GrpcConsumer restart(boolean notifies) {
        owner.simulation.cluster.trace.event(client.id + " of " + group.getName() + " stops");
        client.close(notifies);
        return new GrpcConsumer(owner, machine, pushes, random);
    }

    private void trace(String text) {
        owner.simulation.cluster.trace.frame(() -> client.id + " " + text);
    }

    private void after(long delayMs, Runnable task) {
        if (!client.isClosed()) {
            scheduler.after(delayMs, task);
        }
    }

    private void keepRouting() {
        if (pushes) {
            QueryAssignmentRequest request = QueryAssignmentRequest.newBuilder()
                    .setGroup(group)
                    .setTopic(topic)
                    .setEndpoints(GrpcRequests.ENDPOINTS)
                    .build();
            client.unary(
                    MessagingServiceGrpc.getQueryAssignmentMethod(),
                    request,
                    response -> add(response.getAssignmentsList().stream()
                            .map(Assignment::getMessageQueue)
                            .toList()));
        } else {
            GrpcRequests.route(client, topic.getName(), this::add);
        }
        after(5_000, this::keepRouting);
    }

    /** A push consumer has a receive in flight for each queue, and a simple consumer one in all. */
    private void add(List<MessageQueue> route) {
        for (MessageQueue queue : route) {
            if (queues.stream().map(GrpcRequests::queue).noneMatch(GrpcRequests.queue(queue)::equals)) {
                queues.add(queue);
                if (pushes || queues.size() == 1) {
                    receive(queue, attemptId());
                }
            }
        }
    }

    private String attemptId() {
        return pushes ? Long.toHexString(random.nextLong()) : "";
    }

    private void receive(MessageQueue queue, String attemptId) {
        Receive receive = new Receive(client.id, scheduler.millis(), pushes ? 0 : invisibleMs());
        long waitMs = random.nextInt(4) == 0 ? 0 : random.nextLong(5_000);
        ReceiveMessageRequest request = ReceiveMessageRequest.newBuilder()
                .setGroup(group)
                .setMessageQueue(queue)
                .setFilterExpression(owner.filter)
                .setBatchSize(random.nextBoolean() ? 32 : random.nextInt(1, 4))
                .setAutoRenew(pushes)
                .setInvisibleDuration(duration(receive.invisibleMs()))
                .setLongPollingTimeout(duration(waitMs))
                .setAttemptId(attemptId)
                .build();
        client.call(
                MessagingServiceGrpc.getReceiveMessageMethod(), request, waitMs + GrpcClient.TIMEOUT_MS, responses -> {
                    Code code = responses.isEmpty()
                            ? Code.CODE_UNSPECIFIED
                            : responses.get(0).getStatus().getCode();
                    if (code == Code.OK || code == Code.MESSAGE_NOT_FOUND) {
                        received(receive, queue.getBroker().getName(), responses);
                    }
                    after(
                            random.nextLong(2 * PAUSE_MS),
                            () -> receive(
                                    pushes ? queue : Simulation.oneOf(queues, random),
                                    responses.isEmpty() ? attemptId : attemptId()));
                });
    }

    private long invisibleMs() {
        return (long) Math.pow(2, random.nextDouble(owner.isQuiet() ? 11 : 7, 13.5));
    }

    private void received(Receive receive, String ring, List<ReceiveMessageResponse> responses) {
        List<Delivery> deliveries = responses.stream()
                .filter(ReceiveMessageResponse::hasMessage)
                .map(response -> delivery(response.getMessage()))
                .toList();
        deliveries.forEach(delivery -> trace("receives " + delivery));
        deliveries.forEach(delivery -> owner.deadLetters.delivered(delivery.text(), delivery.attempt()));
        List<Task> tasks = owner.receives.received(receive, ring, deliveries).stream()
                .map(handle -> new Task(receive, handle))
                .toList();
        if (owner.ordered && random.nextInt(4) != 0) {
            runInOrder(tasks);
        } else {
            tasks.forEach(task -> task.run(() -> {}));
        }
    }

    /** A simple consumer's receive may return messages of any ring, which only their handles name. */
    private Delivery delivery(Message message) {
        SystemProperties system = message.getSystemProperties();
        String handle = system.getReceiptHandle();
        return new Delivery(
                message.getBody().toStringUtf8(),
                new QueueModel.Queue(topic.getName(), handle.substring(0, handle.indexOf(' ')), system.getQueueId()),
                system.getQueueOffset(),
                system.getDeliveryAttempt(),
                handle);
    }

    private void runInOrder(List<Task> tasks) {
        if (!tasks.isEmpty()) {
            tasks.get(0).run(() -> runInOrder(tasks.subList(1, tasks.size())));
        }
    }

    /** Passes on the status of a call with a handle, and the handle that a change returns. */
    private void call(Action action, String handle, long invisibleMs, BiConsumer<Status, String> then) {
        switch (action) {
            case ACKNOWLEDGE -> {
                AckMessageRequest.Builder request =
                        AckMessageRequest.newBuilder().setGroup(group).setTopic(topic);
                request.addEntriesBuilder().setReceiptHandle(handle);
                client.unary(
                        MessagingServiceGrpc.getAckMessageMethod(),
                        request.build(),
                        response -> then.accept(response.getStatus(), handle));
            }
            case CHANGE ->
                client.unary(
                        MessagingServiceGrpc.getChangeInvisibleDurationMethod(),
                        ChangeInvisibleDurationRequest.newBuilder()
                                .setGroup(group)
                                .setTopic(topic)
                                .setReceiptHandle(handle)
                                .setInvisibleDuration(duration(invisibleMs))
                                .build(),
                        response -> then.accept(response.getStatus(), response.getReceiptHandle()));
            case DEAD_LETTER ->
                client.unary(
                        MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(),
                        ForwardMessageToDeadLetterQueueRequest.newBuilder()
                                .setGroup(group)
                                .setTopic(topic)
                                .setReceiptHandle(handle)
                                .build(),
                        response -> then.accept(response.getStatus(), handle));
        }
    }

    static Result result(Status status) {
        return switch (status.getCode()) {
            case OK -> Result.OK;
            case INVALID_RECEIPT_HANDLE -> Result.INVALID_HANDLE;
            default -> GrpcRequests.isUnknown(status) ? Result.UNKNOWN : Result.REJECTED;
        };
    }

    /** The processing of one delivery. */
    private final class Task {
        private final Receive receive;
        private final Handle first;
        private final long receivedMs = scheduler.millis();

        /** Null in an ordered group, whose deliveries the model of pops does not describe. */
        private final @Nullable Popped popped;

        Task(Receive receive, Handle first) {
            this.receive = receive;
            this.first = first;
            popped = owner.ordered
                    ? null
                    : owner.simulation
                            .model(PopModel.class)
                            .received(
                                    first.delivery.text(),
                                    first.delivery.attempt() - 1,
                                    receive.beganMs(),
                                    receive.invisibleMs(),
                                    receivedMs);
        }

        void run(Runnable next) {
            Runnable acknowledge = () -> use(first, Action.ACKNOWLEDGE, 0, same -> next.run());
            switch (owner.isQuiet() ? -1 : random.nextInt(owner.ordered ? 16 : 8)) {
                case 0 ->
                    after(
                            pushes ? random.nextLong(45_000) : receive.invisibleMs() + random.nextLong(3_000),
                            acknowledge);
                case 1 ->
                    after(pushes ? random.nextLong(1_000) : receive.invisibleMs() - random.nextLong(50), acknowledge);
                case 2 -> use(first, Action.DEAD_LETTER, 0, same -> next.run());
                case 3, 4 -> change(next);
                default -> acknowledge.run();
            }
        }

        private void change(Runnable next) {
            long invisibleMs = invisibleMs();
            use(first, Action.CHANGE, invisibleMs, changed -> {
                if (random.nextBoolean()) {
                    Handle handle = random.nextInt(3) == 0 ? first : changed;
                    after(random.nextLong(invisibleMs), () -> use(handle, Action.ACKNOWLEDGE, 0, same -> {}));
                }
                next.run();
            });
        }

        /** Retries a call until it succeeds or the handle is invalid, and passes on the handle after it. */
        private void use(Handle handle, Action action, long invisibleMs, Consumer<Handle> then) {
            long untilMs = scheduler.millis() + invisibleMs;
            Use use = owner.receives.new Use(handle, action, invisibleMs);
            if (action == Action.DEAD_LETTER) {
                owner.deadLetters.requested(handle.delivery.text());
            }
            if (popped != null && action != Action.ACKNOWLEDGE) {
                popped.extending(untilMs);
            }
            call(action, handle.delivery.handle(), invisibleMs, (status, returned) -> {
                Result result = result(status);
                trace(action + " of " + handle + " ends with " + status.getCode());
                Handle current = use.ended(result, returned);
                record(action, result, untilMs);
                if (result == Result.OK || result == Result.INVALID_HANDLE) {
                    then.accept(current);
                } else {
                    after(PAUSE_MS, () -> use(handle, action, invisibleMs, then));
                }
            });
        }

        private void record(Action action, Result result, long untilMs) {
            if (action == Action.ACKNOWLEDGE && (result == Result.OK || result == Result.UNKNOWN)) {
                owner.group.consumed(first.delivery.text(), receivedMs);
            }
            if (popped != null && result == Result.OK && action == Action.ACKNOWLEDGE) {
                popped.acknowledged(scheduler.millis());
            } else if (popped != null && result == Result.OK && action == Action.CHANGE) {
                popped.extended(untilMs, scheduler.millis());
            }
        }
    }
}
