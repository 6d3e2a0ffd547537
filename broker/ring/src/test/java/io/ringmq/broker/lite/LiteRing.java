package io.ringmq.broker.lite;

import io.ringmq.broker.call.RecordingOutcome;
import io.ringmq.broker.call.TestCall;
import io.ringmq.broker.lite.LiteCommand.Start;
import io.ringmq.broker.lite.SubscriptionRequest.Kind;
import io.ringmq.broker.pop.PopFeature;
import io.ringmq.broker.pop.PopReceipt;
import io.ringmq.broker.pop.PopRequest;
import io.ringmq.broker.pop.PopResult;
import io.ringmq.broker.ring.Entry;
import io.ringmq.broker.ring.TestRing;
import io.ringmq.broker.state.LiteProgress;
import io.ringmq.broker.twin.Reply;
import io.ringmq.remoting.body.GroupBodies.SubscriptionGroupBody;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.header.TopicHeaders.CreateTopicHeader;
import io.ringmq.remoting.message.LiteSettings;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.PropertyNames;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** An in-memory ring with a parent topic and a group that is bound to it, and the calls of that group's clients. */
public final class LiteRing {
    public static final String PARENT = "chat";
    public static final String GROUP = "agents";
    public static final long INVISIBLE_MS = 5_000;

    public final TestCall call = new TestCall();
    public TestRing leader;
    private final Entry at;
    private TestRing entry;

    /** A message as its consumer sees it. */
    public record Received(String body, PopReceipt receipt, int deliveries) {}

    /** @param attributes further attributes of the group, each as {@code name=value} */
    public LiteRing(Entry at, String... attributes) {
        this(new TestRing(), at, attributes);
    }

    public LiteRing(TestRing leader, Entry at, String... attributes) {
        this.leader = leader;
        this.at = at;
        entry = at.of(leader);
        putParent("").response(ResponseCode.SUCCESS);
        bind(GROUP, attributes).response(ResponseCode.SUCCESS);
    }

    public Reply putParent(String moreAttributes) {
        return leader.handle(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicHeader(
                        PARENT, "TBW102", 8, 8, 6, "SINGLE_TAG", 0, false, "+message.type=LITE" + moreAttributes));
    }

    public Reply bind(String group, String... attributes) {
        Map<String, String> changes = new HashMap<>(Map.of("+" + LiteSettings.BIND_TOPIC, PARENT));
        for (String attribute : attributes) {
            changes.put(
                    "+" + attribute.substring(0, attribute.indexOf('=')),
                    attribute.substring(attribute.indexOf('=') + 1));
        }
        SubscriptionGroupBody body = new SubscriptionGroupBody(
                group,
                true,
                true,
                true,
                true,
                1,
                2,
                SubscriptionGroupBody.CUSTOMIZED_RETRY,
                0,
                1,
                true,
                0,
                15,
                changes);
        return leader.handle(Command.request(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP, Map.of())
                .withBody(body.encode()));
    }

    /** Replaces the leader by one that has only the log. */
    public void failOver() {
        use(leader.restarted("1s 5s"));
    }

    /** Continues with a ring that has been started again. */
    public void use(TestRing restarted) {
        leader = restarted;
        entry = at.of(leader);
    }

    public Reply trySend(String name, String body) {
        return leader.send(PARENT, body, PropertyNames.LITE_TOPIC + "\1" + name + "\2");
    }

    /** Sends messages whose first letter is the name of their lite topic. */
    public void send(String... bodies) {
        for (String body : bodies) {
            trySend(body.substring(0, 1), body).response(ResponseCode.SUCCESS);
        }
    }

    public RecordingOutcome<SubscriptionRequest.Result> sync(String client, Kind kind, Start start, String... names) {
        return call.run(
                entry.ring().feature(LiteFeature.class).subscribe(),
                new SubscriptionRequest(GROUP, PARENT, client, kind, start, List.of(names)));
    }

    public RecordingOutcome<SubscriptionRequest.Result> sync(String client, Kind kind, String... names) {
        return sync(client, kind, Start.PROGRESS, names);
    }

    public void subscribe(String client, String... names) {
        sync(client, Kind.ADD, names).result();
    }

    public PopFeature pops() {
        return entry.ring().feature(PopFeature.class);
    }

    public RecordingOutcome<PopResult> pop(PopRequest request) {
        List<RecordingOutcome<PopResult>> outcome = new ArrayList<>();
        leader.onWorker(() -> outcome.add(call.run(pops().pop(), request)));
        return outcome.get(0);
    }

    public RecordingOutcome<PopResult> await(String client) {
        return pop(PopRequest.ofLiteTopics(GROUP, PARENT, client, 32, INVISIBLE_MS, 20_000, null, false));
    }

    public List<Received> receive(String client) {
        return receive(client, 32);
    }

    public List<Received> receive(String client, int max) {
        return messages(pop(PopRequest.ofLiteTopics(GROUP, PARENT, client, max, INVISIBLE_MS, 0, null, false)));
    }

    /** Receives as a push consumer, which holds its messages. */
    public List<Received> hold(String client, String attemptId) {
        return messages(pop(PopRequest.ofLiteTopics(GROUP, PARENT, client, 32, INVISIBLE_MS, 0, attemptId, true)));
    }

    public static List<Received> messages(RecordingOutcome<PopResult> outcome) {
        List<Received> received = new ArrayList<>();
        if (outcome.result() instanceof PopResult.Popped popped) {
            for (PopResult.Batch batch : popped.batches()) {
                List<WireMessage> messages =
                        MessageLayout.readAll(batch.messages().duplicate());
                for (int i = 0; i < messages.size(); i++) {
                    PopReceipt receipt =
                            new PopReceipt(batch.deliveryId(), batch.offsets().get(i));
                    received.add(new Received(
                            TestRing.text(messages.get(i)),
                            receipt,
                            batch.deliveries().get(i)));
                }
            }
        }
        return received;
    }

    public static String bodies(List<Received> messages) {
        return messages.stream().map(Received::body).collect(Collectors.joining(" "));
    }

    public void acknowledge(List<Received> messages) {
        messages.forEach(
                message -> call.run(pops().acknowledge(), message.receipt).result());
    }

    /** Receives and acknowledges once, and returns the bodies. */
    public String consume(String client) {
        List<Received> messages = receive(client);
        acknowledge(messages);
        return bodies(messages);
    }

    /** Resets the group to an offset of the parent, and lets the sweep run. */
    public void reset(long offset) {
        leader.handle(
                        RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
                        new ResetOffsetHeader(GROUP, PARENT, 0, offset, -1, true))
                .response(ResponseCode.SUCCESS);
        leader.timer.advance(100);
    }

    public LiteView view() {
        return leader.parts().lite().view();
    }

    public LiteProgress progress() {
        return Objects.requireNonNull(leader.parts().shared().liteProgress(GROUP, PARENT));
    }

    public LiteParent parent() {
        return Objects.requireNonNull(view().parent(PARENT));
    }
}
