package io.ringmq.broker.pop;

import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.WaitingRequests;
import io.ringmq.broker.lite.LiteGroup;
import io.ringmq.broker.lite.LiteView;
import io.ringmq.broker.lite.Subscriber;
import io.ringmq.broker.runtime.RingRuntime;

/** Holds the pops that wait for a lite topic to become ready, by subscriber. Thread-safe. */
final class LitePolling {
    private final LiteView lite;
    private final WaitingRequests<Key, WaitingRequests.Held> pops;

    /** A client waits under its id even before it has a subscription. The members of a wildcard group share one key. */
    private record Key(String group, String clientId) {}

    LitePolling(LiteView lite, WaitingRequests.Bounds bounds, RingRuntime runtime) {
        this.lite = lite;
        pops = new WaitingRequests<>(bounds, runtime.timer(), runtime.workers());
    }

    private Key key(String group, String clientId) {
        LiteGroup bound = lite.group(group);
        return new Key(group, bound != null && bound.settings().isWildcard() ? "" : clientId);
    }

    /** Holds a pop, as {@link WaitingRequests#hold} does. */
    boolean hold(PendingPop pop, long holdMs, WaitingRequests.Held held) {
        return pops.hold(key(pop.request().group(), pop.request().subscriber()), holdMs, pop.call(), held);
    }

    /** Holds a pop that only the end of its time wakes. */
    boolean pause(PendingPop pop, long delayMs, WaitingRequests.Held held) {
        return pops.hold(new Key("", pop.request().subscriber()), delayMs, pop.call(), held);
    }

    /** Wakes the longest-waiting pop of a subscriber, which wakes the next if it leaves lite topics behind. */
    void wake(Subscriber subscriber) {
        pops.wakeOne(new Key(subscriber.group().name(), subscriber.clientId()), any -> true);
    }

    boolean isWaiting(Subscriber subscriber) {
        return pops.waiting(new Key(subscriber.group().name(), subscriber.clientId())) > 0;
    }

    /** Wakes every pop that may be one of a client. */
    void wakeEach(String group, String clientId) {
        pops.wake(key(group, clientId), any -> true);
    }

    void wakeAll() {
        pops.wakeAll();
    }

    void disconnected(ClientEndpoint endpoint) {
        pops.disconnected(endpoint);
    }
}
