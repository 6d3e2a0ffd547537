package io.ringmq.broker.grpc;

import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.Duration;
import io.ringmq.broker.call.Done;
import io.ringmq.broker.call.Outcome;
import io.ringmq.broker.pop.ChangeInvisibleTimeOperation;
import io.ringmq.broker.pop.DeliveryId;
import io.ringmq.broker.pop.PopFeature;
import io.ringmq.broker.pop.PopLimits;
import io.ringmq.broker.pop.PopReceipt;
import io.ringmq.broker.pop.PopRequest;
import io.ringmq.broker.pop.PopResult;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.remoting.message.MessageLayout;
import io.ringmq.remoting.message.WireMessage;
import io.ringmq.remoting.transport.ThrottledLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Delivers popped messages to their consumer. Messages that will not be delivered are settled first, because renewing
 * the others would keep them invisible.
 *
 * <pre>
 *  a message that                               is
 *  has another tag with a subscribed tag's hash acknowledged
 *  has used up its ordered deliveries           moved to the dead-letter topic
 *  has a body that cannot be decompressed       moved to the dead-letter topic
 *  is larger than its client can receive        moved to the dead-letter topic
 *  does not fit into the response               released
 *  follows a refused dead letter in order       released
 *  was popped for a call that has ended         reported as lost
 * </pre>
 */
final class PopDelivery {
    private final RingCall call;
    private final PopRequest pop;
    private final PopFeature pops;
    private final Predicate<WireMessage> filter;
    private final ThrottledLog warnings;
    private final List<Popped> messages = new ArrayList<>();
    private final ResponseBatch responseBatch;

    /** The messages that are not known to have become dead letters, although they should. */
    private final Set<PopReceipt> refused = ConcurrentHashMap.newKeySet();

    /** The ordered messages of a push consumer that are left out of the response, and have yet to be released. */
    private final Set<PopReceipt> leftOut = ConcurrentHashMap.newKeySet();

    /**
     * A popped message.
     *
     * @param deliveries how often it was popped in order before
     */
    private record Popped(WireMessage message, PopReceipt receipt, String handle, int deliveries) {}

    PopDelivery(
            RingCall call,
            ReceiveMessageRequest request,
            PopRequest pop,
            PopResult.Popped result,
            ThrottledLog warnings) {
        this.call = call;
        this.pop = pop;
        this.warnings = warnings;
        pops = call.feature(PopFeature.class);
        filter = pop.isLite() ? any -> true : ConsumerRequests.tagPredicate(request.getFilterExpression(), pop.topic());
        result.batches().forEach(this::read);
        responseBatch = new ResponseBatch(
                call,
                request.getMessageQueue().getTopic(),
                messages.stream().map(Popped::message).toList());
    }

    private void read(PopResult.Batch batch) {
        String prefix = GrpcReceiptHandle.prefix(call.ringName(), pop.topic(), batch.deliveryId());
        List<WireMessage> stored = MessageLayout.readAll(batch.messages().duplicate());
        for (int i = 0; i < stored.size(); i++) {
            long offset = batch.offsets().get(i);
            int deliveries = pop.inOrder() ? batch.deliveries().get(i) : 0;
            messages.add(
                    new Popped(stored.get(i), new PopReceipt(batch.deliveryId(), offset), prefix + offset, deliveries));
        }
    }

    /** Completes the outcome with the messages that the consumer receives, which may be none. */
    void start(Outcome<List<Message>> outcome) {
        responseBatch.execute(outcome, () -> {
            List<Consumer<Outcome<Done>>> settlements = messages.stream()
                    .map(this::addOrSettle)
                    .flatMap(Optional::stream)
                    .toList();
            Join.all(settlements, outcome.after(settled -> withholdAndComplete(messages.size(), outcome)));
        });
    }

    /**
     * Pauses the refused dead letters before an index, and releases the messages that are left out or would overtake
     * them. It goes backwards, one message at a time, so that a replay of what remains has no gap.
     */
    private void withholdAndComplete(int end, Outcome<List<Message>> outcome) {
        if (isHeld() && !call.canRespond()) {
            Map<DeliveryId, PopReceipt> lasts = new LinkedHashMap<>();
            messages.forEach(each -> lasts.put(each.receipt.deliveryId(), each.receipt));
            Join.all(lasts.values().stream().map(this::reportLost).toList(), outcome.from(reported -> List.of()));
            return;
        }
        for (int i = end - 1; i >= 0 && !(refused.isEmpty() && leftOut.isEmpty()); i--) {
            int index = i;
            Popped delivery = messages.get(i);
            boolean pauses = refused.contains(delivery.receipt);
            if (pauses
                    || leftOut.contains(delivery.receipt)
                    || (followsRefused(delivery.receipt) && responseBatch.remove(delivery.message))) {
                release(
                        delivery,
                        pauses ? PopLimits.DEAD_LETTER_PAUSE_MS : 0,
                        outcome.after(released -> withholdAndComplete(index, outcome)));
                return;
            }
        }
        responseBatch.complete(outcome);
    }

    private boolean isHeld() {
        return !pop.holder().isEmpty();
    }

    private Consumer<Outcome<Done>> reportLost(PopReceipt receipt) {
        return reported -> call.run(pops.reportLost(), receipt, SettlementRpcs.doneIfNotInFlight(reported));
    }

    private boolean followsRefused(PopReceipt receipt) {
        return pop.inOrder()
                && refused.stream()
                        .anyMatch(other ->
                                other.deliveryId().equals(receipt.deliveryId()) && other.offset() < receipt.offset());
    }

    private Optional<Consumer<Outcome<Done>>> addOrSettle(Popped delivery) {
        if (!call.canRespond()) {
            return isHeld() ? Optional.empty() : Optional.of(reportLost(delivery.receipt));
        }
        if (!filter.test(delivery.message)) {
            return Optional.of(settled -> call.run(pops.acknowledge(), delivery.receipt, settled));
        }
        if (delivery.deliveries > 0 && delivery.deliveries > maxRetries()) {
            return Optional.of(settled -> deadLetter(delivery, settled));
        }
        return switch (responseBatch.add(delivery.message, system -> stamp(delivery, system))) {
            case ADDED -> Optional.empty();
            case FULL -> leaveOut(delivery);
            case UNREADABLE -> {
                warnings.warn(responseBatch.unreadableReason(delivery.message) + "; it becomes a dead letter of group "
                        + pop.group());
                yield Optional.of(settled -> deadLetter(delivery, settled));
            }
        };
    }

    private Optional<Consumer<Outcome<Done>>> leaveOut(Popped delivery) {
        if (pop.inOrder() && isHeld()) {
            leftOut.add(delivery.receipt);
            return Optional.empty();
        }
        return Optional.of(settled -> release(delivery, 0, settled));
    }

    private int maxRetries() {
        GroupConfig group = call.view().group(pop.group());
        return group == null ? GroupConfig.DEFAULT_MAX_RETRIES : group.maxRetries();
    }

    private void stamp(Popped delivery, SystemProperties.Builder system) {
        system.setReceiptHandle(delivery.handle)
                .setQueueOffset(delivery.receipt.offset())
                .setDeliveryAttempt(OutgoingMessages.attempt(delivery.message, delivery.deliveries))
                .setInvisibleDuration(Duration.newBuilder()
                        .setSeconds(pop.invisibleMs() / 1_000)
                        .setNanos((int) (pop.invisibleMs() % 1_000) * 1_000_000));
    }

    private void release(Popped delivery, long invisibleMs, Outcome<Done> settled) {
        call.run(
                pops.change(),
                new ChangeInvisibleTimeOperation.Request(delivery.receipt, invisibleMs),
                settled.from(changed -> Done.DONE));
    }

    private void deadLetter(Popped delivery, Outcome<Done> settled) {
        SettlementRpcs.moveToDeadLetters(call, delivery.receipt, Outcome.of(settled::done, reason -> {
            warnings.warn("a message of topic " + pop.topic() + " cannot become a dead letter of group " + pop.group()
                    + " now: " + reason);
            refused.add(delivery.receipt);
            settled.done(Done.DONE);
        }));
    }
}
