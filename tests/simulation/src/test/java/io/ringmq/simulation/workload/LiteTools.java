package io.ringmq.simulation.workload;

import static io.ringmq.simulation.Simulation.oneOf;
import static io.ringmq.simulation.workload.LiteTraffic.TOPIC;

import io.ringmq.broker.ring.Ring;
import io.ringmq.remoting.body.OffsetBodies.ResetOffsetBody;
import io.ringmq.remoting.cluster.GroupRules;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.header.OffsetHeaders.ResetOffsetHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ClientTransport;
import io.ringmq.server.access.AuditLog;
import io.ringmq.server.inspect.LiteQueries;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.simulation.Simulation;
import io.ringmq.simulation.Workload;
import io.ringmq.simulation.cluster.Replica;
import io.ringmq.simulation.cluster.SimulatedCluster;
import io.ringmq.simulation.cluster.SimulatedRing;
import io.ringmq.simulation.model.LiteMoves.Kind;
import io.ringmq.simulation.model.LiteMoves.Move;
import io.ringmq.simulation.model.Models;
import io.ringmq.simulation.model.QueueModel;
import io.ringmq.simulation.model.ToolModel;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An operator who queries and resets lite topics. In runs with the faults {@code reset-offsets} and {@code delete-group},
 * the operator also resets and deletes their groups.
 */
final class LiteTools implements Workload {
    private static final long TIMEOUT_MS = 5_000;

    private static final List<Integer> QUERIES = List.of(
            RequestCode.GET_BROKER_LITE_INFO,
            RequestCode.GET_LITE_CLIENT_INFO,
            RequestCode.GET_LITE_GROUP_INFO,
            RequestCode.GET_LITE_TOPIC_INFO,
            RequestCode.GET_PARENT_TOPIC_INFO,
            RequestCode.LIST_LITE_TOPICS,
            RequestCode.TRIGGER_LITE_DISPATCH);

    private final LiteTraffic traffic;
    private final Simulation simulation;
    private final SimulatedCluster cluster;
    private final List<LiteGroup> groups;
    private final RandomGenerator random;
    private final ClientTransport operator;
    private final ToolModel model;

    /** The first lite topic of each ring's latest list that has a batch, or should be gone. */
    private final Map<String, Optional<String>> unsettled = new TreeMap<>();

    LiteTools(LiteTraffic traffic, List<LiteGroup> groups, RandomGenerator random) {
        this.traffic = traffic;
        this.groups = groups;
        this.random = random;
        simulation = traffic.simulation;
        cluster = simulation.cluster;
        operator = cluster.rawClient("operator");
        model = simulation.model(Models.class).add(new ToolModel());
        QUERIES.forEach(code -> model.expect(nameOf(code)));
        QuietRounds.whileDue(simulation, model, () -> QUERIES.forEach(code -> query(code, traffic.rings.get(0))));
    }

    @Override
    public void step(RandomGenerator unused) {
        SimulatedRing ring = oneOf(traffic.rings, random);
        LiteGroup group = oneOf(groups, random);
        int action = random.nextInt(600);
        if (action < 30) {
            query(oneOf(QUERIES, random), ring);
        } else if (action < 36) {
            resetOne(group, ring, oneOf(LiteTraffic.MOVED, random));
        } else if (action < 40 && simulation.hasFault("reset-offsets")) {
            resetAll(group, ring);
        } else if (action >= 597 && simulation.hasFault("delete-group")) {
            delete(group, ring);
        }
    }

    private static String nameOf(int code) {
        return AuditLog.nameOf(Command.request(code, Map.of()));
    }

    /** Passes on the response, or null unless the request has succeeded. */
    private void call(Replica replica, Command request, Consumer<@Nullable Command> then) {
        operator.invoke(replica.address(), request, TIMEOUT_MS)
                .whenComplete((response, failure) -> cluster.scheduler.execute(() -> {
                    boolean succeeded = response != null && response.code() == ResponseCode.SUCCESS;
                    if (!succeeded) {
                        model.failed(nameOf(request.code()), response == null ? "no response" : "" + response.remark());
                    }
                    then.accept(succeeded ? response : null);
                }));
    }

    private void query(int code, SimulatedRing ring) {
        LiteGroup group = oneOf(groups, random);
        String name = oneOf(LiteTraffic.NAMES, random);
        Map<String, String> fields = new TreeMap<>(Map.of("topic", TOPIC, "parentTopic", TOPIC, "group", group.name));
        fields.put("liteTopic", code == RequestCode.GET_LITE_GROUP_INFO && random.nextBoolean() ? "" : name);
        fields.put("clientId", group.anyClientId(random));
        fields.put("from", random.nextBoolean() ? "" : name);
        List.of("limit", "maxCount", "topK").forEach(field -> fields.put(field, "" + random.nextInt(8)));
        call(oneOf(ring.replicas, random), Command.request(code, fields), response -> {
            if (response != null && traffic.isQuiet()) {
                model.succeeded(nameOf(code));
            }
        });
    }

    private long end(SimulatedRing ring) {
        return simulation.model(QueueModel.class).end(new QueueModel.Queue(TOPIC, ring.name, 0));
    }

    private void resetOne(LiteGroup group, SimulatedRing ring, String name) {
        long offset = oneOf(List.of(0L, 0L, Long.MAX_VALUE, random.nextLong(1, 10)), random);
        long end = end(ring);
        cluster.trace.event("reset of " + group.name + " to " + offset + " of " + name + " in " + ring.name);
        Move move = group.model.moves.begin(offset == 0 ? Kind.RESET_TO_START : Kind.RESET, ring.name, name);
        Command request = RecordJson.request(
                RequestCode.RESET_LITE_TOPIC, new LiteQueries.Reset(group.name, TOPIC, name, offset));
        call(oneOf(ring.replicas, random), request, response -> {
            if (response == null) {
                move.request.ended(false);
            } else {
                move.succeeded(offset == Long.MAX_VALUE ? end : 0, offset == 0 ? 0 : Long.MAX_VALUE);
            }
        });
    }

    private void resetAll(LiteGroup group, SimulatedRing ring) {
        ResetOffsetHeader header = random.nextBoolean()
                ? new ResetOffsetHeader(group.name, TOPIC, -1, null, random.nextBoolean() ? 0 : -1, true)
                : new ResetOffsetHeader(group.name, TOPIC, 0, random.nextLong(end(ring) + 1), -1, true);
        cluster.trace.event("reset in " + ring.name + ": " + header);
        Move move = group.model.moves.begin(Kind.RESET, ring.name, null);
        Command request = Command.request(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET, header);
        call(oneOf(ring.replicas, random), request, response -> {
            if (response == null) {
                move.request.ended(false);
            } else {
                long offset = ResetOffsetBody.decode(response.body())
                        .offsets()
                        .values()
                        .iterator()
                        .next();
                cluster.trace.event(group.name + " continues at " + offset);
                move.succeeded(offset, offset);
            }
        });
    }

    /** Deletes a group in one attempt. No follower forwards it, because a forwarded request may be repeated. */
    private void delete(LiteGroup group, SimulatedRing ring) {
        Replica leader = ring.leader();
        if (leader != null) {
            cluster.trace.event("the operator deletes " + group.name + " in " + ring.name);
            List<Command> requests = GroupRules.delete(group.name, false);
            Command request = requests.get(random.nextBoolean() ? 0 : requests.size() - 1);
            Move move = group.model.moves.begin(Kind.DELETION, ring.name, null);
            call(leader, LeaderFields.redirectable(request), response -> move.request.ended(response != null));
        }
    }

    /** Lists the lite topics again, and describes one in the last lists that has a batch, or should be gone. */
    Optional<String> unsettled() {
        for (SimulatedRing ring : traffic.rings) {
            Replica leader = ring.leader();
            Ring running = leader == null ? null : leader.ring();
            if (leader != null && running != null && running.view().topic(TOPIC) != null) {
                long first = running.view().minOffset(TOPIC, 0);
                unsettled.putIfAbsent(ring.name, Optional.of(ring.name + " does not list its lite topics"));
                LiteQueries.ListQuery all = new LiteQueries.ListQuery(TOPIC, "", LiteQueries.MAX_ROWS);
                call(leader, RecordJson.request(RequestCode.LIST_LITE_TOPICS, all), response -> {
                    if (response != null) {
                        unsettled.put(
                                ring.name,
                                unsettled(RecordJson.decode(response.body(), LiteQueries.Page.class), first));
                    }
                });
            }
        }
        return unsettled.values().stream().flatMap(Optional::stream).findFirst();
    }

    private Optional<String> unsettled(LiteQueries.Page page, long firstOffset) {
        return page.rows().stream()
                .filter(row ->
                        isOutdated(row, firstOffset) || row.groups().stream().anyMatch(LiteQueries.Progress::inFlight))
                .map(row -> row + " has a batch, or has outlived its messages or its time")
                .findFirst();
    }

    private boolean isOutdated(LiteQueries.Row row, long firstOffset) {
        Long offset = row.parentOffset();
        return offset != null
                && (offset < firstOffset || (traffic.expires && row.name().equals(LiteTraffic.IDLE)));
    }
}
