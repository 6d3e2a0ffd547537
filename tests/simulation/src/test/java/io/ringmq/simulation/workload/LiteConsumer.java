package io.ringmq.simulation.workload;

import static io.ringmq.simulation.workload.GrpcRequests.duration;
import static io.ringmq.simulation.workload.GrpcRequests.resource;
import static io.ringmq.simulation.workload.LiteTraffic.TOPIC;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Assignment;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.LiteSubscriptionAction;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.OffsetOption;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SyncLiteSubscriptionRequest;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.GrpcClient;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.model.LiteHistory.Request;
import io.ringmq.simulation.model.LiteModel.Action;
import io.ringmq.simulation.model.LiteModel.Delivery;
import io.ringmq.simulation.model.LiteModel.Handle;
import io.ringmq.simulation.model.LiteModel.Use;
import io.ringmq.simulation.model.LiteMoves;
import io.ringmq.simulation.model.LiteSubscriptionModel.Kind;
import io.ringmq.simulation.model.ReceiveModel.Receive;
import io.ringmq.simulation.model.ReceiveModel.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A lite push or simple consumer of a {@link LiteGroup}. It acknowledges early, late and out of order, changes invisible
 * times, suspends and makes dead letters. In the quiet phase it acknowledges everything at once, and waits longer than a
 * message may take.
 */
final class LiteConsumer {
    private static final long PAUSE_MS = 500;
    private static final long SYNC_MS = 5_000;
    private static final long LONG_WAIT_MS = 12_000;

    private final LiteGroup group;
    private final String machine;
    private final RandomGenerator random;
    private final SimulatedCluster cluster;
    private final boolean pushes;
    private final boolean isInOneRing;
    private final GrpcClient client;
    private final Set<String> rings = new TreeSet<>();

    /** The lite topics that this client believes it has. */
    private final Set<String> names = new TreeSet<>();

    LiteConsumer(LiteGroup group, String machine, RandomGenerator random) {
        this.group = group;
        this.machine = machine;
        this.random = random;
        cluster = group.traffic.simulation.cluster;
        pushes = random.nextBoolean();
        isInOneRing = group.traffic.rings.size() == 1;
        Settings settings = GrpcRequests.consumer(
                pushes ? ClientType.LITE_PUSH_CONSUMER : ClientType.LITE_SIMPLE_CONSUMER,
                group.name,
                TOPIC,
                FilterExpression.getDefaultInstance());
        client = new GrpcClient(cluster, machine, settings, this::notified, random);
        group.model.started(client.id);
        keepRouting();
        // A client without complete sets shows whether a ring keeps subscriptions. Several rings need them.
        if (!isInOneRing || random.nextBoolean()) {
            keepSendingCompleteSets();
        }
    }

    String id() {
        return client.id;
    }

    /** Stops this consumer, and returns its successor, which has another client id. */
    LiteConsumer restart(boolean notifies) {
        cluster.trace.event(client.id + " of " + group.name + " stops");
        group.subscriptions.begin(client.id, Kind.COMPLETE_SET, Set.of()).ended(false);
        group.model.stopped(client.id);
        client.close(notifies);
        return new LiteConsumer(group, machine, random);
    }

    private void trace(String text) {
        cluster.trace.frame(() -> client.id + " of " + group.name + " " + text);
    }

    private void after(long delayMs, Runnable task) {
        cluster.scheduler.after(delayMs, () -> {
            if (!client.isClosed()) {
                task.run();
            }
        });
    }

    private void notified(TelemetryCommand command) {
        if (command.hasNotifyUnsubscribeLiteCommand()) {
            String name = command.getNotifyUnsubscribeLiteCommand().getLiteTopic();
            trace("is evicted from " + name);
            names.remove(name);
        }
    }

    /** Returns whether this client has a lite topic, or will get it with its next complete set. */
    boolean has(String name) {
        return names.contains(name) && (!isInOneRing || group.subscriptions.isSubscribed(client.id, name));
    }

    private void keepSendingCompleteSets() {
        Set<String> all = new TreeSet<>(names);
        sync(
                sync(group.name, TOPIC, LiteSubscriptionAction.COMPLETE_ADD, all),
                List.of(group.subscriptions.begin(client.id, Kind.COMPLETE_SET, all)),
                () -> {});
        after(SYNC_MS, this::keepSendingCompleteSets);
    }

    void changeSubscriptions() {
        Set<String> some = LiteTraffic.NAMES.stream()
                .filter(any -> random.nextInt(3) == 0)
                .collect(Collectors.toCollection(TreeSet::new));
        switch (random.nextInt(8)) {
            case 0, 1 -> unsubscribe(some);
            case 2 -> subscribeWithOption(Simulation.oneOf(LiteTraffic.MOVED, random));
            default -> subscribe(some);
        }
    }

    void subscribe(Set<String> some) {
        List<Request> requests = rewinds(group.rewindsOnEviction, some);
        requests.add(group.subscriptions.begin(client.id, Kind.ADD, some));
        sync(sync(group.name, TOPIC, LiteSubscriptionAction.PARTIAL_ADD, some), requests, () -> names.addAll(some));
    }

    private void subscribeWithOption(String name) {
        OffsetOption.Builder option = OffsetOption.newBuilder();
        switch (random.nextInt(4)) {
            case 0 -> option.setPolicy(OffsetOption.Policy.MIN);
            case 1 -> option.setPolicy(OffsetOption.Policy.MAX);
            case 2 -> option.setOffset(random.nextInt(10));
            default -> option.setTailN(random.nextInt(4));
        }
        LiteMoves.Kind kind =
                option.getPolicy() == OffsetOption.Policy.MIN ? LiteMoves.Kind.REWIND : LiteMoves.Kind.START;
        sync(
                sync(group.name, TOPIC, LiteSubscriptionAction.PARTIAL_ADD, Set.of(name))
                        .setOffsetOption(option),
                List.of(
                        group.model.moves.begin(kind, null, name).request,
                        group.subscriptions.begin(client.id, Kind.ADD, Set.of(name))),
                () -> names.add(name));
    }

    private void unsubscribe(Set<String> some) {
        List<Request> requests = rewinds(group.rewindsOnRemoval, some);
        requests.add(group.subscriptions.begin(client.id, Kind.REMOVE, some));
        names.removeAll(some);
        sync(sync(group.name, TOPIC, LiteSubscriptionAction.PARTIAL_REMOVE, some), requests, () -> {});
    }

    private List<Request> rewinds(boolean mayRewind, Set<String> some) {
        return some.stream()
                .filter(any -> mayRewind)
                .map(name -> group.model.moves.begin(LiteMoves.Kind.REWIND, null, name).request)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    static SyncLiteSubscriptionRequest.Builder sync(
            String group, String topic, LiteSubscriptionAction action, Set<String> names) {
        return SyncLiteSubscriptionRequest.newBuilder()
                .setGroup(resource(group))
                .setTopic(resource(topic))
                .setAction(action)
                .addAllLiteTopicSet(names);
    }

    private void sync(SyncLiteSubscriptionRequest.Builder request, List<Request> records, Runnable onSuccess) {
        String what = request.getAction() + " " + request.getLiteTopicSetList()
                + (request.hasOffsetOption() ? " with an option" : "");
        trace("begins " + what);
        client.unary(MessagingServiceGrpc.getSyncLiteSubscriptionMethod(), request.build(), response -> {
            trace(what + " ends with " + response.getStatus().getCode());
            boolean succeeded = GrpcRequests.isOk(response.getStatus());
            records.forEach(each -> each.ended(succeeded));
            if (succeeded) {
                onSuccess.run();
            }
        });
    }

    private void keepRouting() {
        if (pushes) {
            QueryAssignmentRequest request = QueryAssignmentRequest.newBuilder()
                    .setGroup(resource(group.name))
                    .setTopic(resource(TOPIC))
                    .setEndpoints(GrpcRequests.ENDPOINTS)
                    .build();
            client.unary(
                    MessagingServiceGrpc.getQueryAssignmentMethod(),
                    request,
                    response -> response.getAssignmentsList().stream()
                            .map(Assignment::getMessageQueue)
                            .forEach(this::add));
        } else {
            GrpcRequests.route(client, TOPIC, queues -> queues.stream().limit(1).forEach(this::add));
        }
        after(rings.isEmpty() ? 2 * PAUSE_MS : SYNC_MS, this::keepRouting);
    }

    /** A push consumer has a receive in flight for each ring, and a simple consumer asks only one queue. */
    private void add(MessageQueue queue) {
        if ((pushes || rings.isEmpty()) && rings.add(queue.getBroker().getName())) {
            receive(queue, attemptId());
        }
    }

    private String attemptId() {
        return pushes ? Long.toHexString(random.nextLong()) : "";
    }

    private void receive(MessageQueue queue, String attemptId) {
        Receive receive = new Receive(client.id, cluster.scheduler.millis(), pushes ? 0 : invisibleMs());
        long waitMs = group.traffic.isQuiet() ? LONG_WAIT_MS : random.nextInt(4) == 0 ? 0 : random.nextLong(5_000);
        ReceiveMessageRequest request = ReceiveMessageRequest.newBuilder()
                .setGroup(resource(group.name))
                .setMessageQueue(queue)
                .setBatchSize(group.traffic.isQuiet() || random.nextBoolean() ? 32 : random.nextInt(1, 4))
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
                    trace("receives with " + code + " since " + receive.beganMs());
                    if (code == Code.OK || code == Code.MESSAGE_NOT_FOUND) {
                        received(receive, queue.getBroker().getName(), responses);
                    }
                    after(
                            random.nextLong(2 * PAUSE_MS),
                            () -> receive(queue, responses.isEmpty() ? attemptId : attemptId()));
                });
    }

    private long invisibleMs() {
        return (long) Math.pow(2, random.nextDouble(group.traffic.isQuiet() ? 12 : 7, 13.5));
    }

    private void received(Receive receive, String ring, List<ReceiveMessageResponse> responses) {
        List<Delivery> deliveries = responses.stream()
                .filter(ReceiveMessageResponse::hasMessage)
                .map(response -> delivery(response.getMessage()))
                .toList();
        for (Delivery delivery : deliveries) {
            trace("receives " + delivery + " for " + receive.invisibleMs() + " ms");
            group.deadLetters.delivered(delivery.text(), delivery.attempt());
            if (isInOneRing && !pushes && group.sharing != LiteGroup.Sharing.WILDCARD) {
                group.subscriptions.received(receive, delivery.name());
            }
        }
        List<Handle> handles = group.model.received(receive, ring, deliveries);
        if (random.nextInt(4) == 0) {
            handles.forEach(handle -> process(receive, List.of(handle)));
        } else {
            LiteTraffic.NAMES.forEach(name -> process(
                    receive,
                    handles.stream()
                            .filter(handle -> handle.delivery.name().equals(name))
                            .toList()));
        }
    }

    private static Delivery delivery(Message message) {
        SystemProperties system = message.getSystemProperties();
        String handle = system.getReceiptHandle();
        return new Delivery(
                message.getBody().toStringUtf8(),
                handle.substring(0, handle.indexOf(' ')),
                system.getLiteTopic(),
                system.getQueueOffset(),
                system.getDeliveryAttempt(),
                handle.substring(0, handle.lastIndexOf(' ') + 1));
    }

    /** Processes messages one after another. */
    private void process(Receive receive, List<Handle> handles) {
        if (handles.isEmpty()) {
            return;
        }
        Handle handle = handles.get(0);
        Runnable next = () -> process(receive, handles.subList(1, handles.size()));
        Runnable acknowledge = () -> use(handle, Action.ACKNOWLEDGE, 0, next);
        long invisibleMs = invisibleMs();
        switch (group.traffic.isQuiet() ? -1 : random.nextInt(20)) {
            case 0 ->
                after(pushes ? random.nextLong(20_000) : receive.invisibleMs() + random.nextLong(3_000), acknowledge);
            case 1 -> after(pushes ? random.nextLong(1_000) : receive.invisibleMs() - random.nextLong(50), acknowledge);
            case 2, 3 -> use(handle, Action.DEAD_LETTER, 0, next);
            case 4 -> use(handle, Action.CHANGE, invisibleMs, next);
            case 5 -> use(handle, Action.CHANGE, invisibleMs, () -> after(random.nextLong(invisibleMs), acknowledge));
            case 6, 7 -> use(handle, Action.SUSPEND, invisibleMs, () -> {});
            default -> acknowledge.run();
        }
    }

    /** Retries a call until it succeeds or the handle is invalid. */
    private void use(Handle handle, Action action, long invisibleMs, Runnable then) {
        Use use = group.model.new Use(handle, action, invisibleMs);
        if (action == Action.DEAD_LETTER) {
            group.deadLetters.requested(handle.delivery.text());
        }
        trace("begins " + action + " of " + handle + " with " + invisibleMs + " ms");
        call(action, handle.delivery, invisibleMs, status -> {
            Result result = GrpcConsumer.result(status);
            trace(action + " of " + handle + " ends with " + status.getCode());
            use.ended(result);
            if (result == Result.OK || result == Result.INVALID_HANDLE) {
                then.run();
            } else {
                after(PAUSE_MS, () -> use(handle, action, invisibleMs, then));
            }
        });
    }

    private void call(Action action, Delivery delivery, long invisibleMs, Consumer<Status> then) {
        String handle = delivery.batch() + delivery.offset();
        switch (action) {
            case ACKNOWLEDGE -> {
                AckMessageRequest.Builder request = AckMessageRequest.newBuilder()
                        .setGroup(resource(group.name))
                        .setTopic(resource(TOPIC));
                request.addEntriesBuilder().setReceiptHandle(handle).setLiteTopic(delivery.name());
                client.unary(
                        MessagingServiceGrpc.getAckMessageMethod(),
                        request.build(),
                        response -> then.accept(response.getStatus()));
            }
            case CHANGE, SUSPEND ->
                client.unary(
                        MessagingServiceGrpc.getChangeInvisibleDurationMethod(),
                        ChangeInvisibleDurationRequest.newBuilder()
                                .setGroup(resource(group.name))
                                .setTopic(resource(TOPIC))
                                .setLiteTopic(delivery.name())
                                .setReceiptHandle(handle)
                                .setInvisibleDuration(duration(invisibleMs))
                                .setSuspend(action == Action.SUSPEND)
                                .build(),
                        response -> then.accept(response.getStatus()));
            case DEAD_LETTER ->
                client.unary(
                        MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(),
                        ForwardMessageToDeadLetterQueueRequest.newBuilder()
                                .setGroup(resource(group.name))
                                .setTopic(resource(TOPIC))
                                .setLiteTopic(delivery.name())
                                .setReceiptHandle(handle)
                                .build(),
                        response -> then.accept(response.getStatus()));
        }
    }
}
