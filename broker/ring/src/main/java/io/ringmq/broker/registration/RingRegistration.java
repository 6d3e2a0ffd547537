package io.ringmq.broker.registration;

import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.state.CatalogView;
import io.ringmq.broker.state.OrderedTopics;
import io.ringmq.broker.state.WatchedGroups;
import io.ringmq.broker.time.Timer;
import io.ringmq.broker.topic.RouteAnnouncer;
import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.cluster.Roster;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Keeps every nameserver informed of the ring's leader, this replica's address and the topics. It registers at startup,
 * immediately when the leader changes, shortly after topics change, after a lost connection, and every 30 s.
 *
 * <p>The leader registers under broker id 0, and a follower under its own id. A node that is not a voter unregisters,
 * because a learner may be far behind, and clients would read from it and send to it under the standby name. A node
 * that does not stand for election does not offer to be the standby. The data version carries the Raft term, so that
 * nameservers ignore a deposed leader. Each nameserver has its own schedule, so one that is down does not delay the
 * others.
 *
 * <p>Requests are encoded on the ring's workers, never on the calling thread.
 */
public final class RingRegistration implements RouteAnnouncer {
    private static final long ANNOUNCE_TIMEOUT_MS = 500;

    private final RegistrationRequests requests;
    private final Timer timer;
    private final List<NameserverSession> sessions = new ArrayList<>();
    /** The schedulers, one per session. */
    private final List<RegistrationScheduler> schedulers = new ArrayList<>();

    private volatile boolean started;
    private volatile boolean retired;
    private volatile Roster roster;
    private volatile Roster heard = Roster.EMPTY;
    private volatile Consumer<Roster> rosterListener = any -> {};

    public RingRegistration(
            RingIdentity identity,
            RaftGroup group,
            CatalogView catalog,
            OrderedTopics ordered,
            WatchedGroups watched,
            RingRuntime runtime) {
        this.requests = new RegistrationRequests(
                identity, group, catalog, topic -> ordered.flags(topic) | watched.flags(topic.name()), runtime.clock());
        this.retired = requests.isRetired();
        this.roster = requests.roster();
        this.timer = runtime.timer();
        Consumer<String> markChanged = topic -> {
            topicChanged(topic);
            topicsChanged();
        };
        ordered.onChange(markChanged);
        watched.onChange(markChanged);
        for (String address : runtime.nameservers().addresses()) {
            NameserverSession session = new NameserverSession(
                    address, requests, new TopicFeed(catalog, requests::flags), this::onResponse, runtime);
            sessions.add(session);
            schedulers.add(new RegistrationScheduler(
                    address, session::register, () -> runtime.nameservers().disconnect(address), timer));
        }
    }

    /** Sets who is told, on the leader, of the roster in each response of a nameserver. It must not block. */
    public void onRoster(Consumer<Roster> listener) {
        rosterListener = listener;
    }

    private void onResponse(Roster known) {
        synchronized (this) {
            heard = heard.merge(known);
        }
        rosterListener.accept(heard);
    }

    /** Returns the rings of the cluster, by the log and by the nameservers' responses so far. */
    public Roster roster() {
        return requests.roster().merge(heard);
    }

    /** Registers now, and periodically from then on. */
    public void start() {
        started = true;
        schedulers.forEach(RegistrationScheduler::registerNow);
    }

    /** Records that this node leads in this term. Must be followed by {@link #announceChange}. */
    public void leading(long term) {
        requests.lead(term);
    }

    /** Records the broker ids of the followers that do not respond to this leader, so that routes avoid them. If this returns true, it must be followed by {@link #announce}. */
    public boolean setSilentFollowers(Set<Long> brokerIds) {
        return requests.setSilentFollowers(brokerIds);
    }

    /** Records that another node leads. Must be followed by {@link #announceChange}. */
    public void following() {
        requests.lead(RegistrationRequests.NOT_LEADING);
    }

    /**
     * Registers immediately after a change of the leader, the voters or this node's candidacy, because clients are
     * waiting for the new route.
     */
    public void announceChange() {
        if (started) {
            schedulers.forEach(RegistrationScheduler::registerNow);
        }
    }

    /**
     * Registers immediately. A topic change waits for the returned future, so its route exists when the client gets the
     * response. The future does not wait for nameservers that were down last time, or for slow ones.
     */
    @Override
    public CompletableFuture<Void> announce() {
        if (!started) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<?>[] registrations =
                schedulers.stream().map(RegistrationScheduler::registerAsync).toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> done = CompletableFuture.allOf(registrations);
        Timer.Timeout timeout = timer.after(ANNOUNCE_TIMEOUT_MS, () -> done.complete(null));
        return done.whenComplete((value, failure) -> timeout.cancel());
    }

    /** Records that a topic was created, changed or deleted. Must be followed by {@link #topicsChanged}. */
    public void topicChanged(String topic) {
        for (NameserverSession session : sessions) {
            session.topicChanged(topic);
        }
    }

    /** Registers the changed topics soon. Changes in quick succession are sent together. */
    public void topicsChanged() {
        registerSoon();
    }

    /** Leaves the routes soon if the ring was retired, returns to them if it was opened again, and passes a changed roster on. */
    public void settingsChanged() {
        if (retired != requests.isRetired() || !roster.equals(requests.roster())) {
            retired = requests.isRetired();
            roster = requests.roster();
            registerSoon();
        }
    }

    /**
     * Registers again after a connection to a nameserver has closed, since that nameserver has dropped this replica.
     */
    public void connectionLost() {
        registerSoon();
    }

    private void registerSoon() {
        if (started) {
            schedulers.forEach(RegistrationScheduler::registerSoon);
        }
    }

    /** Returns the address and the reason for each nameserver that did not fully accept the last registration. */
    public List<String> failing() {
        List<String> failing = new ArrayList<>();
        for (int i = 0; i < schedulers.size(); i++) {
            String failure = schedulers.get(i).failure();
            String reason = failure != null ? failure : sessions.get(i).warning();
            if (reason != null) {
                failing.add(schedulers.get(i).address() + ": " + reason);
            }
        }
        return failing;
    }

    /** Stops registering, and unregisters this replica from every nameserver that responds in time. */
    public CompletableFuture<Void> stop() {
        schedulers.forEach(RegistrationScheduler::stop);
        // A nameserver that does not respond drops this replica when the connection closes.
        return CompletableFuture.allOf(sessions.stream()
                .map(session -> session.unregister().handle((response, failure) -> session))
                .toArray(CompletableFuture<?>[]::new));
    }
}
