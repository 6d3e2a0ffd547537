package io.ringmq.broker.inspect;

import io.ringmq.broker.budget.DiskUsage;
import io.ringmq.broker.budget.WriteGate;
import io.ringmq.broker.call.ColdReadException;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.cluster.RingIdentity;
import io.ringmq.broker.config.EffectiveSetting;
import io.ringmq.broker.config.LiveKey;
import io.ringmq.broker.group.ConsumerGroups;
import io.ringmq.broker.message.StoredMessages;
import io.ringmq.broker.offset.MessageCounts;
import io.ringmq.broker.retention.RetentionFeature;
import io.ringmq.broker.runtime.Feature;
import io.ringmq.broker.runtime.FeatureHandlers;
import io.ringmq.broker.runtime.RingRuntime;
import io.ringmq.broker.service.RingServices;
import io.ringmq.broker.state.SharedState;
import io.ringmq.broker.timer.TimerState;
import io.ringmq.broker.topic.RetentionPolicy;
import io.ringmq.broker.traffic.TrafficStats;
import io.ringmq.broker.transaction.TransactionState;
import io.ringmq.raft.RaftGroup;
import io.ringmq.remoting.body.LossBody;
import io.ringmq.remoting.body.StorageBody.TopicStorage;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.RequestHandler;
import io.ringmq.server.access.Caller;
import io.ringmq.server.inspect.BrowseFilter;
import io.ringmq.server.inspect.ListRow;
import io.ringmq.server.inspect.ListRow.GroupRow;
import io.ringmq.server.inspect.Queries;
import io.ringmq.server.inspect.Queries.BrowseQuery;
import io.ringmq.server.inspect.Queries.GroupQuery;
import io.ringmq.server.inspect.Queries.ListQuery;
import io.ringmq.server.inspect.Queries.MessageQuery;
import io.ringmq.server.inspect.Queries.QueueQuery;
import io.ringmq.server.inspect.Queries.ResetQuery;
import io.ringmq.server.inspect.Queries.Sort;
import io.ringmq.server.inspect.Queries.TopicQuery;
import io.ringmq.server.inspect.Queries.WaitingLocation;
import io.ringmq.server.inspect.Queries.WaitingQuery;
import io.ringmq.server.inspect.Queries.WaitingSearch;
import io.ringmq.server.inspect.QueryResults;
import io.ringmq.server.inspect.QueryResults.Configuration;
import io.ringmq.server.inspect.QueryResults.MessageBatch;
import io.ringmq.server.inspect.QueryResults.OffsetResets;
import io.ringmq.server.inspect.QueryResults.SettingValue;
import io.ringmq.server.inspect.QueryResults.Summary;
import io.ringmq.server.inspect.QueryResults.Totals;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.store.commitlog.OffsetRemovedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the console's queries. Any replica responds from the state that it has applied, and every response is bounded
 * in size.
 */
public final class InspectFeature implements Feature {
    private static final int MAX_REFUSED_TOPICS = 5;

    private final String nodeId;
    private final Supplier<QueryResults.Storage> storage;
    private final RaftGroup group;
    private final TrafficStats traffic;
    private final TopicRights rights;
    private final WriteGate gate;
    private final Supplier<List<EffectiveSetting>> settings;
    private final RingInventory census;
    private final MessageBrowser messages;
    private final PendingMessageBrowser waiting;

    private interface Lister {
        Object of(ListQuery query, Set<String> names, Visibility visibility);
    }

    public InspectFeature(
            RingServices ring,
            TimerState timers,
            TransactionState transactions,
            ConsumerGroups consumers,
            Supplier<MessageCounts> counts,
            RetentionPolicy policy,
            RetentionFeature retention,
            List<EffectiveSetting> ownSettings) {
        RingIdentity identity = ring.identity();
        group = ring.group();
        SharedState view = ring.view();
        StoredMessages stored = ring.stored();
        traffic = ring.traffic();
        RingRuntime runtime = ring.runtime();
        this.nodeId = identity.nodeId();
        rights = ring.rights();
        gate = runtime.gate();
        settings = () -> LiveKey.withOverrides(ownSettings, view.changedSettings());
        census = new RingInventory(identity, view, traffic, consumers, counts, policy, retention::survey, runtime);
        storage = () -> new QueryResults.Storage(
                ring.identity().ringName(),
                retention.forecast(),
                retention.survey().topics().stream()
                        .map(TopicStorage::topic)
                        .filter(topic -> retention.refusal(topic) != null)
                        .limit(MAX_REFUSED_TOPICS)
                        .toList(),
                view.retention().losses().list().stream()
                        .mapToLong(LossBody::messages)
                        .sum());
        messages = new MessageBrowser(identity.ringName(), group.log(), view, stored);
        waiting = new PendingMessageBrowser(identity.ringName(), view, stored, timers, transactions);
    }

    @Override
    public void register(FeatureHandlers table) {
        table.on(RequestCode.INSPECT_REPLICA, jsonHandler(request -> summary(visibility(request))));
        table.on(RequestCode.INSPECT_SETTINGS, jsonHandler(request -> configuration()));
        table.on(RequestCode.LIST_TOPICS, listing(census::topics));
        table.on(RequestCode.LIST_GROUPS, listing(census::groups));
        table.on(RequestCode.INSPECT_TOPIC, jsonHandler(TopicQuery.class, census::topic));
        table.on(
                RequestCode.INSPECT_GROUP,
                jsonHandler(request -> census.group(RecordJson.query(request, GroupQuery.class), visibility(request))));
        table.on(RequestCode.LIST_CLIENTS, jsonHandler(GroupQuery.class, census::clients));
        table.on(RequestCode.PREVIEW_RESET, jsonHandler(this::previewReset));
        table.on(RequestCode.BROWSE_TOPIC, jsonHandler(this::browse));
        table.on(RequestCode.BROWSE_QUEUE, jsonHandler(QueueQuery.class, messages::queue));
        table.on(RequestCode.LOCATE_MESSAGE, jsonHandler(MessageQuery.class, messages::locate));
        table.on(RequestCode.FIND_WAITING, jsonHandler(this::findWaiting));
        table.on(RequestCode.LOCATE_WAITING, jsonHandler(WaitingLocation.class, waiting::locate));
        table.on(RequestCode.LIST_TIMERS, jsonHandler(WaitingQuery.class, waiting::timedBacklog));
        table.on(RequestCode.LIST_TRANSACTIONS, jsonHandler(WaitingQuery.class, waiting::transactions));
    }

    private static <Q extends Record> RequestHandler jsonHandler(Class<Q> query, Function<Q, Object> function) {
        return jsonHandler(request -> function.apply(RecordJson.query(request, query)));
    }

    static RequestHandler jsonHandler(Function<Command, Object> function) {
        return ColdReadException.repeating((request, responder) -> {
            try {
                responder.reply(RecordJson.reply(request, function.apply(request)));
            } catch (OffsetRemovedException e) {
                throw new CommandException(
                        ResponseCode.SYSTEM_BUSY, "retention has just deleted these messages; retry the request", e);
            }
        });
    }

    private RequestHandler listing(Lister list) {
        return jsonHandler(request ->
                list.of(RecordJson.query(request, ListQuery.class), names(request.body()), visibility(request)));
    }

    private Visibility visibility(Command request) {
        return rights.visibility(Caller.ofAdmitted(request));
    }

    private static Set<String> names(ByteBuffer body) {
        long commas = IntStream.range(body.position(), body.limit())
                .filter(at -> body.get(at) == ',')
                .count();
        if (commas >= Queries.MAX_ROWS) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER,
                    "the body has more than " + Queries.MAX_ROWS + " names; request fewer");
        }
        try {
            return body.hasRemaining()
                    ? new HashSet<>(Arrays.asList(RecordJson.decode(body, String[].class)))
                    : Set.of();
        } catch (IllegalArgumentException e) {
            throw new CommandException(
                    ResponseCode.INVALID_PARAMETER, "the body must be empty or a JSON array of names", e);
        }
    }

    private OffsetResets previewReset(Command request) {
        HeaderReader fields = new HeaderReader(request);
        return census.previewReset(
                RecordJson.query(request, ResetQuery.class),
                fields.optionalInteger("queueId"),
                fields.optionalNumber("offset"));
    }

    private QueryResults.WaitingPage findWaiting(Command request) {
        HeaderReader fields = new HeaderReader(request);
        Long fromPosition = fields.optionalNumber(Queries.FROM_POSITION);
        return waiting.find(
                RecordJson.query(request, WaitingSearch.class),
                fromPosition == null ? 0 : fromPosition,
                fields.bool(Queries.ONLY_COUNT, false));
    }

    private MessageBatch browse(Command request) {
        return messages.browse(
                RecordJson.query(request, BrowseQuery.class),
                BrowseFilter.of(request),
                new HeaderReader(request).bool(Queries.ONLY_OPEN, false));
    }

    private Summary summary(Visibility visibility) {
        if (!visibility.cluster()) {
            return restrictedSummary(visibility);
        }
        DiskUsage disk = gate.disk();
        return new Summary(
                nodeId,
                traffic.recentStoreRate(),
                traffic.recentReadRate(),
                disk == null ? null : disk.usedBytes(),
                disk == null ? null : disk.usableBytes(),
                group.isLeader() ? totals(Visibility.ALL, waiting.timedCount(), waiting.transactionCount()) : null,
                group.isLeader() ? storage.get() : null,
                false);
    }

    /**
     * Returns a summary that adds up only the rows that the caller may see. Only the leader reports values, because the
     * lists also come from leaders.
     */
    private Summary restrictedSummary(Visibility visibility) {
        return group.isLeader()
                ? new Summary(
                        nodeId,
                        sum(census.topics(false, visibility), Sort.RATE),
                        sum(census.groups(visibility), Sort.RATE),
                        null,
                        null,
                        totals(visibility, null, null),
                        null,
                        true)
                : new Summary(nodeId, 0, 0, null, null, null, null, true);
    }

    private Totals totals(Visibility visibility, @Nullable Long timers, @Nullable Long transactions) {
        List<GroupRow> groups = census.groups(visibility).toList();
        return new Totals(
                census.topics(false, visibility).count(),
                groups.size(),
                (long) sum(groups.stream(), Sort.LAG),
                (long) sum(census.groupsAndDeadLetters(visibility), Sort.DEAD_LETTERS),
                timers,
                transactions);
    }

    private static double sum(Stream<? extends ListRow<?>> rows, Sort column) {
        return rows.mapToDouble(row -> row.sortValue(column)).sum();
    }

    private Configuration configuration() {
        return new Configuration(
                nodeId,
                settings.get().stream()
                        .map(setting -> new SettingValue(
                                setting.key(),
                                setting.group(),
                                setting.meaning(),
                                setting.defaultValue(),
                                setting.isPerNode(),
                                LiveKey.named(setting.key()) != null,
                                setting.value(),
                                setting.source().name().toLowerCase(Locale.ROOT)))
                        .toList());
    }
}
