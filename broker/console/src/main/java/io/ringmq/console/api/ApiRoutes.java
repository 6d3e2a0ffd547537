package io.ringmq.console.api;

import static io.ringmq.console.api.PendingMessageEndpoints.TIMED;
import static io.ringmq.console.api.PendingMessageEndpoints.TRANSACTIONAL;
import static io.ringmq.console.api.ResponseType.file;
import static io.ringmq.console.api.ResponseType.json;
import static io.ringmq.console.api.ResponseType.jsonOrCsvFile;
import static io.ringmq.console.api.ResponseType.list;
import static io.ringmq.console.api.ResponseType.nullable;
import static io.ringmq.console.api.ResponseType.page;
import static io.ringmq.console.api.ResponseType.pageOrCsv;

import io.ringmq.admin.doctor.Checkup;
import io.ringmq.console.api.RequestAuthenticator.Offers;
import io.ringmq.console.api.RequestAuthenticator.Session;
import io.ringmq.console.api.Route.Effect;
import io.ringmq.console.api.Route.Endpoint;
import io.ringmq.console.api.WaitingCursor.Matches;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.remoting.body.ClientBodies.RunningInfoBody;
import io.ringmq.remoting.cluster.StorageRules;
import io.ringmq.server.explain.Explanation;
import io.ringmq.server.explain.History;
import io.ringmq.server.explain.Parking;
import io.ringmq.server.explain.Senders;
import io.ringmq.server.explain.Story;
import io.ringmq.server.inspect.ListRow.GroupRow;
import io.ringmq.server.inspect.ListRow.TopicRow;
import io.ringmq.server.inspect.LiteQueries;
import io.ringmq.server.inspect.QueryResults.Waiting;
import io.ringmq.server.inspect.QueryResults.WaitingDetail;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The routes of the HTTP API, with their parameters and the types of their responses. {@code OpenApiTest} generates the
 * OpenAPI description from them. Immutable.
 */
final class ApiRoutes {
    static final String PREFIX = "/api/v1/";
    static final String SEND = "send";
    static final String WATCH = "table/watch";
    static final String SESSION = "session";
    static final ApiOperation OFFERS = new ApiOperation(
            "GET", SESSION + "/routes", "List the routes that the caller may use", "topic? group?", json(Offers.class));
    static final ApiOperation LOGIN = new ApiOperation(
            "POST",
            SESSION,
            "Log in with a user and its secret, or with the admin key",
            "user? secret? adminKey?",
            json(Session.class));

    private static final String PAGE = " offset?:integer limit?:integer";
    private static final String LIST = "search? order?:asc|desc format?:json|csv" + PAGE;
    private static final String MESSAGE = "topic ring position:int64";
    private static final ResponseType<ClusterChange> CHANGE = json(ClusterChange.class);
    private static final ResponseType<BacklogSummary> BACKLOGS = json(BacklogSummary.class);
    private static final ResponseType<BacklogSummary.Change> LOSS = json(BacklogSummary.Change.class);
    private static final ResponseType<MessageEndpoints.Batch> BATCH = json(MessageEndpoints.Batch.class);
    private static final ResponseType<RingActions.Outcome> OUTCOME = json(RingActions.Outcome.class);
    private static final ResponseType<RollingRestartRunner.Progress> PROGRESS =
            nullable(RollingRestartRunner.Progress.class);

    private final ClusterView cluster;
    private final Map<String, Map<String, Route>> byPath = new LinkedHashMap<>();

    ApiRoutes(
            ClusterView cluster,
            ConsoleAuthenticator accounts,
            ChartHistory history,
            RollingRestartRunner restarts,
            TopicResizes resizes) {
        this.cluster = cluster;
        routeCluster(history, restarts);
        routeTopics(resizes);
        routeStorage();
        routeGroups();
        routeMessages();
        routeDeadLetters();
        routePendingMessages();
        routeExplanations();
        routeTables();
        routeQuotas();
        routeUsers(new UserEndpoints(accounts));
    }

    /** Returns the routes of a request's path by method, which are none for an unknown path. */
    Map<String, Route> at(String path) {
        return byPath.getOrDefault(path, Map.of());
    }

    /** Returns all operations, including those of the session, which need no login and have no route. */
    List<ApiOperation> operations() {
        return Stream.concat(
                        Stream.of(
                                new ApiOperation("GET", SESSION, "Get what the caller may do", "", LOGIN.response()),
                                OFFERS,
                                LOGIN,
                                new ApiOperation("DELETE", SESSION, "Log out", "", LOGIN.response())),
                        all().map(Route::operation))
                .toList();
    }

    Stream<Route> all() {
        return byPath.values().stream().flatMap(methods -> methods.values().stream());
    }

    private void routeCluster(ChartHistory history, RollingRestartRunner restarts) {
        RingActions rings = new RingActions(cluster, restarts);
        get(
                "overview",
                "Get health and totals",
                "since?:time",
                json(OverviewEndpoint.Overview.class),
                new OverviewEndpoint(cluster, history)::overview);
        get(
                "rings",
                "List nodes, zones and rings",
                "",
                json(RingReport.Rings.class),
                (client, params) -> new RingReport(client.topologyWithReplicas(RingReport.MAX_AGE_MS)).rings());
        get(
                "ring/names",
                "List the names of the rings",
                "",
                list(String.class),
                (client, params) -> client.ringNames());
        get("settings", "Compare the nodes' settings", "ring? key?", json(SettingsReport.class), SettingsReport::of);
        change(
                "change-setting",
                "Change a setting of running rings",
                "key value? rings?:strings",
                json(SettingsReport.Change.class),
                SettingsReport::change);
        get("ring/backlogs", "List the backlogs of rings", "ring? key? value?", BACKLOGS, SettingsReport::backlogs);
        operate("transfer-leader", "Transfer leadership", "ring to dryRun?:boolean", OUTCOME, rings::transfer);
        operate(
                "maintenance",
                "Begin or end maintenance",
                "node on:boolean dryRun?:boolean",
                OUTCOME,
                rings::maintenance);
        operate(
                "rolling-restart",
                "Start a rolling restart",
                "nodes?:strings settleSeconds?:duration dryRun?:boolean",
                OUTCOME,
                rings::restart);
        get(
                "actions/rolling-restart",
                "Follow a rolling restart",
                "anyNode?:boolean",
                PROGRESS,
                rings::restartProgress);
        add(
                new ApiOperation("DELETE", "actions/rolling-restart", "Cancel a rolling restart", "", PROGRESS),
                Effect.OPERATE,
                (client, params) -> restarts.cancel());
    }

    private void routeTopics(TopicResizes resizes) {
        get(
                "topics",
                "List topics",
                LIST + " sort?:name|lag|rate|messages system?:boolean",
                pageOrCsv(TopicRow.class),
                CatalogEndpoints::topics);
        get(
                "topic",
                "Get a topic and its queues",
                "name" + PAGE,
                json(CatalogEndpoints.TopicDetails.class),
                CatalogEndpoints::topic);
        get("topic/config", "Get a topic's settings", "name", list(TopicActions.Config.class), TopicActions::config);
        get(
                "topic/backlogs",
                "List what a change, purge or deletion of a topic would drop",
                "name readQueues?:integer retention? sizeLimit? dropOldest?:boolean purge?:boolean",
                BACKLOGS,
                TopicActions::backlogs);
        change(
                "create-topic",
                "Create a topic",
                "name rings?:strings queues?:integer deduplication?:boolean retention? sizeLimit? dropOldest?:boolean"
                        + " lite?:boolean liteExpirationMinutes?:duration",
                CHANGE,
                TopicActions::create);
        change(
                "change-topic",
                "Change a topic",
                "name rings?:strings readQueues?:integer writeQueues?:integer readable?:boolean"
                        + " writable?:boolean deduplication?:boolean retention? sizeLimit? dropOldest?:boolean"
                        + " order?:detect|keep|ignore",
                LOSS,
                resizes::change);
        change("delete-topic", "Delete a topic", "name rings?:strings", LOSS, TopicActions::delete);
    }

    private void routeStorage() {
        get(
                "topic/storage",
                "Get a topic's size and its holders",
                "name",
                json(StorageRules.Total.class),
                StorageEndpoints::topic);
        change("purge-topic", "Delete a topic's messages", "name rings?:strings", LOSS, StorageEndpoints::purge);
        get(
                "losses",
                "List the recorded losses",
                "group? topic?" + PAGE,
                page(StorageEndpoints.Loss.class),
                StorageEndpoints::losses);
        change(
                "dismiss-losses",
                "Dismiss a group's losses",
                "group topic? until?:time rings?:strings",
                CHANGE,
                StorageEndpoints::dismiss);
    }

    private void routeGroups() {
        String settings = "name rings?:strings maxRetries?:integer consume?:boolean broadcast?:boolean";
        get(
                "groups",
                "List groups",
                LIST + " sort?:name|lag|rate|deadLetters topic? deadLetters?:boolean",
                pageOrCsv(GroupRow.class),
                CatalogEndpoints::groups);
        get(
                "group",
                "Get a group and its queues",
                "name" + PAGE,
                json(CatalogEndpoints.GroupDetails.class),
                CatalogEndpoints::group);
        get(
                "group/clients",
                "List a group's clients",
                "name" + PAGE,
                json(CatalogEndpoints.GroupClients.class),
                CatalogEndpoints::clients);
        get(
                "group/threads",
                "Get a client's threads",
                "name client",
                json(RunningInfoBody.class),
                CatalogEndpoints::threads);
        get("group/config", "Get a group's settings", "name", list(GroupActions.Config.class), GroupActions::config);
        get(
                "group/backlogs",
                "List what the deletion of a group would drop",
                "name deadLetters?:boolean",
                BACKLOGS,
                GroupActions::backlogs);
        change("create-group", "Create a group", settings, CHANGE, GroupActions::create);
        change("change-group", "Change a group", settings, CHANGE, GroupActions::change);
        change(
                "delete-group",
                "Delete a group",
                "name rings?:strings deadLetters?:boolean",
                LOSS,
                GroupActions::delete);
        String reset = "group topic to:earliest|latest|time time?:time";
        var moves = json(CatalogEndpoints.ResetResult.class);
        get("reset-preview", "Preview a reset", reset, moves, CatalogEndpoints::previewReset);
        change("reset-offsets", "Reset a group's offsets", reset + " dryRun?:boolean", moves, CatalogEndpoints::reset);
    }

    private void routeMessages() {
        write(
                SEND,
                "Send a message",
                "topic body:content encoding?:text|base64 tag? keys?:strings properties?:map"
                        + " liteTopic? delaySeconds?:duration ring? queue?:integer requestId?",
                json(SendEndpoint.Sent.class),
                new SendEndpoint(cluster)::send);
        get("messages/by-id", "Find a message by id", "id topic? limit?:integer", BATCH, MessageEndpoints::byId);
        get(
                "messages/by-key",
                "Find messages by key",
                "topic key from?:time to?:time cursor? limit?:integer",
                BATCH,
                MessageEndpoints::byKey);
        get(
                "messages/by-time",
                "Find messages by time",
                "topic from?:time to?:time order?:asc|desc tag? text? liteTopic? cursor? limit?:integer",
                BATCH,
                MessageEndpoints::byTime);
        get(
                "messages/by-position",
                "Read a queue from an offset or a cursor",
                "topic ring queue:integer offset?:int64 cursor?:int64 limit?:integer",
                BATCH,
                MessageEndpoints::byPosition);
        get("messages/tail", "Get the newest messages", "topic cursor? limit?:integer", BATCH, MessageEndpoints::tail);
        get(
                "message",
                "Get a message and its replicas",
                MESSAGE,
                json(MessageEndpoints.MessageDetails.class),
                MessageEndpoints::locate);
        get(
                "message/groups",
                "Get a message's state in each group",
                MESSAGE + PAGE,
                page(ConsumptionEndpoint.GroupConsumption.class),
                ConsumptionEndpoint::of);
    }

    private void routeDeadLetters() {
        DeadLetterActions actions = new DeadLetterActions(cluster::nowMs, cluster::uptimeMs);
        String search = "group from?:time to?:time cursor? open?:boolean";
        String all = "group until?:time dryRun?:boolean";
        var results = json(DeadLetterActions.Results.class);
        var progress = json(DeadLetterActions.BulkProgress.class);
        get("dead-letters", "List dead letters", search + " limit?:integer", BATCH, DeadLetterEndpoints::list);
        get(
                "dead-letters/export",
                "Export dead letters",
                search + " format?:csv|json",
                jsonOrCsvFile(MessageEndpoints.Batch.class),
                DeadLetterEndpoints::export);
        changeAvailable("resend", "Resend dead letters", "group messages:messages", results, actions::resend);
        changeAvailable("dismiss", "Dismiss dead letters", "group messages:messages", results, actions::dismiss);
        changeAvailable(
                "park",
                "Park a message that blocks a group",
                "group topic ring queue:integer offset:int64",
                json(Parking.Result.class),
                ExplainEndpoints::park);
        change("resend-all", "Resend all open dead letters", all, progress, actions::resendAll);
        change("dismiss-all", "Dismiss all open dead letters", all, progress, actions::dismissAll);
    }

    private void routePendingMessages() {
        String search = "topic search? from?:time cursor? limit?:integer";
        get("timers", "List timed messages", PAGE, page(Waiting.class), MessageEndpoints::timers);
        get("timers/find", "Find timed messages", search, json(Matches.class), TIMED::find);
        get("timer", "Get a timed message", MESSAGE + " dueAt:int64", json(WaitingDetail.class), TIMED::open);
        changeAvailable(
                "recall",
                "Recall a timed message",
                "topic ring id dueAt:int64",
                CHANGE,
                PendingMessageEndpoints::recall);
        get("transactions", "List open transactions", PAGE, page(Waiting.class), MessageEndpoints::transactions);
        get("transactions/find", "Find open transactions", search, json(Matches.class), TRANSACTIONAL::find);
        get("transaction", "Get an open transaction", MESSAGE, json(WaitingDetail.class), TRANSACTIONAL::open);
    }

    private void routeExplanations() {
        ExplainEndpoints checks = new ExplainEndpoints(cluster);
        get("group/explain", "Explain a group", "name", json(Explanation.class), ExplainEndpoints::group);
        get("group/history", "Get a group's last hour", "name", json(History.class), ExplainEndpoints::groupHistory);
        get("topic/history", "Get a topic's last hour", "name", json(History.class), ExplainEndpoints::topicHistory);
        get("topic/senders", "List a topic's senders", "name", json(Senders.class), ExplainEndpoints::senders);
        get(
                "topic/lite-topics",
                "List the lite topics of a parent",
                "name from? limit?:integer",
                json(LiteQueries.Page.class),
                ExplainEndpoints::liteTopics);
        get("message/story", "Get a message's story", MESSAGE + " group?", json(Story.class), ExplainEndpoints::story);
        get(
                "message/pending-stories",
                "Get the stories of timed messages and open transactions",
                "topic search",
                list(Story.class),
                ExplainEndpoints::pending);
        get("doctor", "Check the cluster", "", json(Checkup.class), checks::doctor);
        get("doctor/bundle", "Download a support bundle", "", file("application/zip"), checks::bundle);
    }

    private void routeTables() {
        get("tables", "List tables", "after? limit?:integer", json(TableCatalog.TablePage.class), TableCatalog::list);
        get("table", "Get a table", "name", json(TableCatalog.Summary.class), TableCatalog::describe);
        change("create-table", "Create a table", "name ring?", CHANGE, TableCatalog::create);
        change("delete-table", "Delete a table", "name", LOSS, TableCatalog::delete);
        get("table/key", "Get a key", "table key", json(TableKeys.KeyEntry.class), TableKeys::get);
        get(
                "table/keys",
                "List keys",
                "table prefix? after? limit?:integer preview?:boolean",
                json(TableKeys.Range.class),
                TableKeys::range);
        get(
                WATCH,
                "Watch keys",
                "table prefix? cursor? waitSeconds?:duration image?:boolean preview?:boolean",
                json(TableWatch.EventBatch.class),
                TableWatch::next);
        write(
                "put-key",
                "Write a key, with either text or base64",
                "table key text? base64? ifVersion?:int64 ttlMs?:duration expiresAt?:time",
                json(TableKeys.Written.class),
                TableKeys::put);
        write(
                "delete-key",
                "Delete a key",
                "table key ifVersion?:int64",
                json(TableKeys.Written.class),
                TableKeys::delete);
    }

    private void routeQuotas() {
        String owner = "kind:user|topic|group name rings?:strings";
        get(
                "quotas",
                "List quotas",
                "search? kind?:user|topic|group name?" + PAGE,
                page(QuotaEndpoints.RingQuota.class),
                QuotaEndpoints::list);
        change(
                "set-quota",
                "Set a quota",
                owner + " messagesIn?:rate bytesIn?:rate messagesOut?:rate bytesOut?:rate",
                CHANGE,
                QuotaEndpoints::set);
        change("delete-quota", "Delete a quota", owner, CHANGE, QuotaEndpoints::delete);
    }

    private void routeUsers(UserEndpoints users) {
        String flags = " superUser?:boolean enabled?:boolean";
        String entry = "user rings?:strings resource type?:Custom|Default";
        get("users", "List users", "search?" + PAGE, page(UserEndpoints.UserSummary.class), users::list);
        get("user", "Get a user and its policies", "name", json(UserEndpoints.Details.class), users::details);
        change("create-user", "Create a user", "name rings?:strings secret" + flags, CHANGE, users::create);
        changeAvailable(
                "change-user",
                "Change a user",
                "name rings?:strings secret? keepSecret?:boolean" + flags,
                CHANGE,
                users::change);
        changeAvailable("delete-user", "Delete a user", "name rings?:strings", CHANGE, users::delete);
        changeAvailable(
                "set-policy",
                "Set a policy",
                entry + " actions:strings sources?:strings decision?:Allow|Deny",
                CHANGE,
                users::setPolicy);
        changeAvailable("delete-policy", "Delete a policy", entry, CHANGE, users::deletePolicy);
    }

    private <T> void get(String path, String summary, String parameters, ResponseType<T> type, Endpoint<T> endpoint) {
        add(new ApiOperation("GET", path, summary, parameters, type), Effect.READ, endpoint);
    }

    private <T> void write(
            String action, String summary, String parameters, ResponseType<T> type, Endpoint<T> endpoint) {
        add(new ApiOperation("POST", "actions/" + action, summary, parameters, type), Effect.WRITE, endpoint);
    }

    /** Registers a change of all rings, or of those in the parameter {@code rings}. It does not begin unless each has a leader. */
    private <T> void change(
            String action, String summary, String parameters, ResponseType<T> type, Endpoint<T> endpoint) {
        changeAvailable(action, summary, parameters, type, (client, params) -> {
            ClusterChange.requireTargets(client, params);
            return endpoint.invoke(client, params);
        });
    }

    /**
     * Registers a change that may go ahead without a ring, because it names its own or takes rights away. The rings check its permissions.
     */
    private <T> void changeAvailable(
            String action, String summary, String parameters, ResponseType<T> type, Endpoint<T> endpoint) {
        String conditional = parameters + " " + Preconditions.PARAMETER + "?:strings";
        add(new ApiOperation("POST", "actions/" + action, summary, conditional, type), Effect.CHANGE, endpoint);
    }

    private <T> void operate(
            String action, String summary, String parameters, ResponseType<T> type, Endpoint<T> endpoint) {
        add(new ApiOperation("POST", "actions/" + action, summary, parameters, type), Effect.OPERATE, endpoint);
    }

    private void add(ApiOperation operation, Effect effect, Endpoint<?> endpoint) {
        byPath.computeIfAbsent(PREFIX + operation.path(), any -> new TreeMap<>())
                .put(operation.method(), new Route(operation, effect, RouteRights.of(operation), endpoint));
    }
}
