package io.ringmq.simulation.fault;

import io.ringmq.broker.ring.Ring;
import io.ringmq.broker.state.GroupConfig;
import io.ringmq.client.admin.Admin;
import io.ringmq.client.admin.AdminException;
import io.ringmq.client.admin.GroupOptions;
import io.ringmq.remoting.cluster.GroupRules;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.GroupModel;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.workload.QueueTail;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A consumer group that an operator changes and deletes while its consumers run. See {@link ManagedTopic}. */
public final class ManagedGroup {
    private static final long RETRY_MS = 500;

    /** Longer than any request is under way, so that no attempt of a deletion takes effect after the next. */
    private static final long DELETE_TIMEOUT_MS = 300_000;

    /** The groups of a run. */
    public static final class All {
        private final List<ManagedGroup> groups = new ArrayList<>();
    }

    /** What a deletion does to one queue. */
    private record Skip(SimulatedRing ring, QueueModel.Queue queue, GroupModel.Reset reset) {}

    private final SimulatedCluster cluster;
    private final String name;
    private final List<Skip> skips = new ArrayList<>();
    private GroupModel.@Nullable Group model;
    private @Nullable Integer maxRetries;
    private boolean ordered;
    private boolean enabled = true;
    private int priorityFactor = 100;
    private int deleting;
    private int failures;

    private ManagedGroup(Simulation simulation, String name) {
        this.name = name;
        cluster = simulation.cluster;
        simulation.model(All.class).groups.add(this);
        keepAsIntended();
    }

    /** Lets the operator change a group that its consumers create. */
    public static ManagedGroup of(Simulation simulation, String name) {
        return new ManagedGroup(simulation, name);
    }

    /** Lets the operator delete the group, too. Its consumers must start at the first messages. */
    public void deletable(GroupModel.Group group) {
        model = group;
    }

    /** Sets whether the operator keeps the group ordered. */
    public ManagedGroup ordered(boolean inOrder) {
        ordered = inOrder;
        return this;
    }

    /** Creates the group, and again after each deletion. */
    public ManagedGroup create(int retries) {
        maxRetries = retries;
        reconcile();
        return this;
    }

    /** A fault that disables a group, or changes how often its pops follow priorities. */
    public static Runnable change(Simulation simulation, RandomGenerator random) {
        ManagedGroup group = choose(simulation, any -> true, random);
        if (group == null) {
            return () -> {};
        }
        group.enabled = random.nextInt(3) == 0;
        group.priorityFactor = random.nextInt(101);
        simulation.cluster.trace.event("the operator " + (group.enabled ? "changes " : "disables ") + group.name);
        return () -> group.enabled = true;
    }

    /** A fault that deletes a group. Until it exists again, the model takes that for a reset to the end. */
    public static Runnable delete(Simulation simulation, RandomGenerator random) {
        ManagedGroup group = choose(simulation, candidate -> candidate.model != null, random);
        if (group != null) {
            simulation.cluster.trace.event("the operator deletes " + group.name);
            List<Command> requests = GroupRules.delete(group.name, random.nextBoolean());
            simulation.cluster.rings.forEach(ring -> group.deleteIn(ring, requests));
        }
        return () -> {};
    }

    private static @Nullable ManagedGroup choose(
            Simulation simulation, Predicate<ManagedGroup> suitable, RandomGenerator random) {
        List<ManagedGroup> groups =
                simulation.model(All.class).groups.stream().filter(suitable).toList();
        return groups.isEmpty() ? null : Simulation.oneOf(groups, random);
    }

    private void deleteIn(SimulatedRing ring, List<Command> requests) {
        GroupModel.Group group = Objects.requireNonNull(model);
        for (int id = 0; id < QueueTail.QUEUES; id++) {
            QueueModel.Queue queue = new QueueModel.Queue(group.topic, ring.name, id);
            skips.add(new Skip(ring, queue, group.reset(queue, GroupModel.UNKNOWN, cluster.scheduler.millis())));
        }
        deleting++;
        send(cluster.rawClient("operator"), ring, requests);
    }

    /** Sends each request until it succeeds. No follower forwards it, because a forwarded request may be late. */
    private void send(ClientTransport client, SimulatedRing ring, List<Command> requests) {
        Replica leader = ring.leader();
        if (requests.isEmpty()) {
            client.close();
            deleting--;
        } else if (leader == null) {
            cluster.scheduler.after(RETRY_MS, () -> send(client, ring, requests));
        } else {
            client.invoke(leader.address(), LeaderFields.redirectable(requests.get(0)), DELETE_TIMEOUT_MS)
                    .whenComplete((response, failure) -> {
                        int done = response != null && response.code() == ResponseCode.SUCCESS ? 1 : 0;
                        List<Command> rest = requests.subList(done, requests.size());
                        cluster.scheduler.after(done == 1 ? 0 : RETRY_MS, () -> send(client, ring, rest));
                    });
        }
    }

    private void keepAsIntended() {
        reconcile();
        cluster.scheduler.after(ManagedTopic.pauseMs(failures), this::keepAsIntended);
    }

    private void reconcile() {
        List<Ring> leaders = ManagedTopic.leaders(cluster.rings);
        GroupOptions options = GroupOptions.none().withEnabled(enabled).withPriorityFactor(priorityFactor);
        options = maxRetries == null
                ? options
                : options.withMaxRetries(maxRetries).withOrdered(ordered);
        boolean differs = leaders.stream().anyMatch(ring -> differs(ring.view().group(name)));
        if (differs
                || (maxRetries != null
                        && leaders.stream().anyMatch(ring -> ring.view().group(name) == null))) {
            try (Admin admin = ManagedTopic.admin(cluster, cluster.rings)) {
                if (differs) {
                    admin.groups().change(name, options);
                } else {
                    admin.groups().create(name, options);
                }
                failures = 0;
            } catch (AdminException e) {
                failures++;
                cluster.trace.event("the operator fails to change " + name + ": " + e.reason());
            }
        } else if (deleting == 0 && leaders.size() == cluster.rings.size()) {
            for (Skip skip : skips) {
                Ring leader = leaders.get(cluster.rings.indexOf(skip.ring));
                long end = leader.view().maxOffset(skip.queue.topic(), skip.queue.id());
                skip.reset.acknowledged(end, cluster.scheduler.millis());
            }
            skips.clear();
        }
    }

    private boolean differs(@Nullable GroupConfig config) {
        return config != null
                && (config.consumeEnabled() != enabled
                        || config.priorityFactor() != priorityFactor
                        || (maxRetries != null && (config.maxRetries() != maxRetries || config.orderly() != ordered)));
    }
}
