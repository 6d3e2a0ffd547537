package io.ringmq.console.api;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.admin.cluster.ClusterAdminException;
import io.ringmq.console.api.ConsoleAuthenticator.Principal;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.transport.ThrottledLog;
import io.ringmq.server.http.HttpHandler;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.http.HttpResponse;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.text.Text;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's HTTP handler. It checks the origin, session and permissions of each request, and serves the request on
 * a worker thread. Thread-safe.
 */
public final class ConsoleServer implements HttpHandler, AutoCloseable {
    private static final String PREFIX = "/api/v1/";
    private static final String WATCH = "table/watch";
    private static final int WORKERS = 8;

    /**
     * The limits on the number of queued requests and on their queueing time. A request beyond either limit gets a
     * "busy" response.
     */
    private static final int MAX_WAITING = 64;

    private static final long MAX_WAIT_MS = 5_000;
    private static final String CONTENT_POLICY =
            "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

    private final ClusterView cluster;
    private final SessionStore sessions;
    private final RollingRestartRunner restarts;
    private final ChartHistory history;
    private final ThrottledLog failures;
    private final StaticPages pages = new StaticPages("/io/ringmq/console/web/");
    private final Map<String, Map<String, Route>> routes = new HashMap<>();
    private final ThreadPoolExecutor workers;
    private final WatchDispatcher watchers = new WatchDispatcher(ConsoleServer::busy, daemonThreads("console-watch"));

    private enum Permission {
        READ,
        CHANGE,
        OPERATE
    }

    /** An API endpoint. It returns the data of the response, or an {@link HttpResponse} for a file download. */
    private interface Endpoint {
        @Nullable
        Object invoke(RequestScopedClient client, Parameters params);
    }

    private record Route(Permission right, Endpoint endpoint, List<String> parameters) {}

    private record Envelope(@Nullable Object data, long at, List<Text> missing) {}

    /**
     * Creates the server, and resumes a rolling restart that has restarted this node.
     *
     * @param directory the directory in which the state of a rolling restart and the chart history are persisted
     * @param secureRandom the source of session tokens
     */
    public ConsoleServer(
            ClusterView cluster, ConsoleAuthenticator accounts, Path directory, RandomGenerator secureRandom) {
        this.cluster = cluster;
        failures = new ThrottledLog(LOG, cluster::uptimeMs);
        sessions = new SessionStore(cluster, accounts, secureRandom);
        restarts = new RollingRestartRunner(cluster, directory.resolve("rolling-restart.json"));
        history = new ChartHistory(directory.resolve("console-history.json"));
        workers = new ThreadPoolExecutor(
                WORKERS, WORKERS, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(MAX_WAITING), daemonThreads("console"));
        workers.allowCoreThreadTimeOut(true);
        routeQueries();
        routeActions();
        routeTopicsAndGroups();
        routeMessages();
        routeExplanations();
        routeTables();
        routeQuotas();
        routeUsers(new UserEndpoints(accounts));
        restarts.resume();
    }

    private static ThreadFactory daemonThreads(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    private void routeQueries() {
        get("overview", new OverviewEndpoint(cluster, history)::overview, "since");
        get("rings", (client, params) -> new RingReport(client.topologyWithReplicas(RingReport.MAX_AGE_MS)).rings());
        get("topics", CatalogEndpoints::topics, "search", "sort", "order", "offset", "limit", "format", "system");
        get(
                "groups",
                CatalogEndpoints::groups,
                "search",
                "sort",
                "order",
                "offset",
                "limit",
                "format",
                "topic",
                "deadLetters");
        get("topic", CatalogEndpoints::topic, "name", "offset", "limit");
        get("group", CatalogEndpoints::group, "name", "offset", "limit");
        get("group/clients", CatalogEndpoints::clients, "name", "offset", "limit");
        get("group/threads", CatalogEndpoints::threads, "name", "client");
        get("messages/by-id", MessageEndpoints::byId, "id", "topic", "limit");
        get("messages/by-key", MessageEndpoints::byKey, "topic", "key", "from", "to", "limit");
        get(
                "messages/by-time",
                MessageEndpoints::byTime,
                "topic",
                "from",
                "to",
                "order",
                "tag",
                "text",
                "cursor",
                "limit");
        get(
                "messages/by-position",
                MessageEndpoints::byPosition,
                "topic",
                "ring",
                "queue",
                "offset",
                "cursor",
                "limit");
        get("messages/tail", MessageEndpoints::tail, "topic", "cursor", "limit");
        get("message", MessageEndpoints::locate, "topic", "ring", "position");
        get("dead-letters", DeadLetterEndpoints::list, "group", "from", "to", "cursor", "limit", "open");
        get("dead-letters/export", DeadLetterEndpoints::export, "group", "open", "from", "to", "cursor", "format");
        get("timers", MessageEndpoints::timers, "offset", "limit");
        get("transactions", MessageEndpoints::transactions, "offset", "limit");
        get("settings", SettingsReport::of, "ring");
    }

    private void routeActions() {
        RingActions rings = new RingActions(cluster, restarts);
        route(
                "POST",
                "actions/reset-offsets",
                Permission.CHANGE,
                CatalogEndpoints::reset,
                "group",
                "topic",
                "to",
                "time",
                "dryRun");
        change("change-setting", SettingsReport::change, "key", "value", "rings");
        route("POST", "actions/transfer-leader", Permission.OPERATE, rings::transfer, "ring", "to", "dryRun");
        route("POST", "actions/maintenance", Permission.OPERATE, rings::maintenance, "node", "on", "dryRun");
        route(
                "POST",
                "actions/rolling-restart",
                Permission.OPERATE,
                rings::restart,
                "nodes",
                "settleSeconds",
                "dryRun");
        route("DELETE", "actions/rolling-restart", Permission.OPERATE, (client, params) -> restarts.cancel());
        get("actions/rolling-restart", (client, params) -> restarts.progress());
    }

    private void routeTopicsAndGroups() {
        get("topic/config", TopicActions::config, "name");
        get("ring/backlogs", SettingsReport::backlogs, "ring", "key", "value");
        get("topic/backlogs", TopicActions::backlogs, "name", "readQueues", "retention");
        change("create-topic", TopicActions::create, "name", "rings", "queues", "deduplication", "retention");
        change(
                "change-topic",
                TopicActions::change,
                "name",
                "rings",
                "readQueues",
                "writeQueues",
                "readable",
                "writable",
                "deduplication",
                "retention");
        change("delete-topic", TopicActions::delete, "name", "rings");
        get("group/config", GroupActions::config, "name");
        get("group/backlogs", GroupActions::backlogs, "name", "deadLetters");
        change("create-group", GroupActions::create, "name", "rings", "maxRetries", "consume", "broadcast");
        change("change-group", GroupActions::change, "name", "rings", "maxRetries", "consume", "broadcast");
        change("delete-group", GroupActions::delete, "name", "rings", "deadLetters");
    }

    private void routeMessages() {
        change(
                "send",
                new SendEndpoint(cluster)::send,
                "topic",
                "body",
                "encoding",
                "tag",
                "keys",
                "properties",
                "delaySeconds",
                "ring",
                "queue");
        get("message/groups", ConsumptionEndpoint::of, "topic", "ring", "position", "offset", "limit");
        get("timers/find", PendingMessageEndpoints.TIMED::find, "topic", "search", "from", "limit");
        get("timer", PendingMessageEndpoints.TIMED::open, "topic", "ring", "position", "dueAt");
        get("transactions/find", PendingMessageEndpoints.TRANSACTIONAL::find, "topic", "search", "from", "limit");
        get("transaction", PendingMessageEndpoints.TRANSACTIONAL::open, "topic", "ring", "position");
        change("recall", PendingMessageEndpoints::recall, "topic", "ring", "id", "dueAt");
        DeadLetterActions deadLetterActions = new DeadLetterActions(cluster::nowMs, cluster::uptimeMs);
        change("resend", deadLetterActions::resend, "group", "messages");
        change("dismiss", deadLetterActions::dismiss, "group", "messages");
        change("resend-all", deadLetterActions::resendAll, "group", "until", "dryRun");
        change("dismiss-all", deadLetterActions::dismissAll, "group", "until", "dryRun");
    }

    private void routeExplanations() {
        get("group/explain", ExplainEndpoints::group, "name");
        get("group/history", ExplainEndpoints::groupHistory, "name");
        get("topic/history", ExplainEndpoints::topicHistory, "name");
        get("topic/senders", ExplainEndpoints::senders, "name");
        get("message/story", ExplainEndpoints::story, "topic", "ring", "position", "group");
        get("message/pending-stories", ExplainEndpoints::pending, "topic", "search");
        ExplainEndpoints checks = new ExplainEndpoints(cluster);
        get("doctor", checks::doctor);
        get("doctor/bundle", checks::bundle);
    }

    private void routeTables() {
        get("tables", TableCatalog::list, "after", "limit");
        get("table", TableCatalog::describe, "name");
        change("create-table", TableCatalog::create, "name", "ring");
        change("delete-table", TableCatalog::delete, "name");
        get("table/key", TableKeys::get, "table", "key");
        get("table/keys", TableKeys::range, "table", "prefix", "after", "limit", "preview");
        get(WATCH, TableWatch::next, "table", "prefix", "cursor", "waitSeconds", "image", "preview");
        change("put-key", TableKeys::put, "table", "key", "text", "base64", "ifVersion", "ttlMs");
        change("delete-key", TableKeys::delete, "table", "key", "ifVersion");
    }

    private void routeQuotas() {
        get("quotas", QuotaEndpoints::list, "search", "offset", "limit");
        change(
                "set-quota",
                QuotaEndpoints::set,
                "kind",
                "name",
                "rings",
                "messagesIn",
                "bytesIn",
                "messagesOut",
                "bytesOut");
        change("delete-quota", QuotaEndpoints::delete, "kind", "name", "rings");
    }

    private void routeUsers(UserEndpoints users) {
        get("users", users::list, "search", "offset", "limit");
        get("user", users::details, "name");
        change("create-user", users::create, "name", "rings", "secret", "superUser", "enabled");
        change("change-user", users::change, "name", "rings", "secret", "keepSecret", "superUser", "enabled");
        change("delete-user", users::delete, "name", "rings");
        change("set-policy", users::setPolicy, "user", "rings", "resource", "type", "actions", "sources", "decision");
        change("delete-policy", users::deletePolicy, "user", "rings", "resource", "type");
    }

    /** Registers an action whose permissions the rings check. */
    private void change(String action, Endpoint endpoint, String... parameters) {
        route("POST", "actions/" + action, Permission.CHANGE, endpoint, parameters);
    }

    private void get(String path, Endpoint endpoint, String... parameters) {
        route("GET", path, Permission.READ, endpoint, parameters);
    }

    private void route(String method, String path, Permission right, Endpoint endpoint, String... parameters) {
        routes.computeIfAbsent(PREFIX + path, any -> new TreeMap<>())
                .put(method, new Route(right, endpoint, List.of(parameters)));
    }

    /** Starts taking a chart sample, with this node's permissions, if one is due. Call this about once a second. */
    public void tick() {
        long nowMs = cluster.nowMs();
        if (history.isDue(nowMs)) {
            try {
                workers.execute(() -> sample(nowMs));
            } catch (RejectedExecutionException e) {
                failures.info("the console is busy or closed, and skips a chart sample");
            }
        }
    }

    private void sample(long dueMs) {
        try {
            if (cluster.nowMs() - dueMs < MAX_WAIT_MS) {
                history.add(ClusterStats.of(new RequestScopedClient(cluster, request -> request))
                        .sample(dueMs));
            }
        } catch (ApiException refused) {
            failures.info("the console could not get statistics for its charts: " + refused.getMessage());
        } catch (RuntimeException e) {
            failures.error("the console could not take a sample for its charts", e);
        }
    }

    @Override
    public CompletableFuture<HttpResponse> handle(HttpRequest request) {
        if (request.path().equals(PREFIX + WATCH)) {
            return watchers.serve(data -> respond(request, data)).thenApply(ConsoleServer::withSecurityHeaders);
        }
        long receivedMs = cluster.uptimeMs();
        try {
            return CompletableFuture.supplyAsync(
                    () -> withSecurityHeaders(
                            cluster.uptimeMs() - receivedMs > MAX_WAIT_MS ? busy() : respond(request, data -> {})),
                    workers);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(withSecurityHeaders(busy()));
        }
    }

    private static HttpResponse withSecurityHeaders(HttpResponse response) {
        return response.withHeader("Content-Security-Policy", CONTENT_POLICY)
                .withHeader("Cross-Origin-Resource-Policy", "same-origin")
                .withHeader("Referrer-Policy", "same-origin");
    }

    /**
     * Serves a request on the calling thread.
     *
     * @param onRead receives the response data of a read-only request
     */
    private HttpResponse respond(HttpRequest request, Consumer<@Nullable Object> onRead) {
        try {
            if (!request.path().startsWith("/api/")) {
                return pages.serve(request);
            }
            requireSameOrigin(request);
            return request.path().equals(PREFIX + "session") ? session(request) : api(request, onRead);
        } catch (ApiException e) {
            return failure(e.status(), e.text());
        } catch (ClusterAdminException e) {
            ApiException translated =
                    e.isTemporary() ? ApiException.unavailable(e.getMessage()) : ApiException.refused(e.getMessage());
            return failure(translated.status(), translated.text());
        } catch (RuntimeException e) {
            failures.error("the console failed to serve " + request.method() + " " + request.path(), e);
            return failure(500, Phrase.INTERNAL.with());
        }
    }

    /**
     * Rejects cross-origin requests. Browsers send Sec-Fetch-Site only to secure origins, and Origin with every request
     * that may change something.
     */
    private static void requireSameOrigin(HttpRequest request) {
        String site = request.header("Sec-Fetch-Site");
        String origin = request.header("Origin");
        boolean same = site != null
                ? site.equals("same-origin") || site.equals("none")
                : origin == null || origin.replaceFirst("^https?://", "").equalsIgnoreCase(request.header("Host"));
        if (!same) {
            throw new ApiException(403, Phrase.CROSS_ORIGIN.with());
        }
    }

    private HttpResponse session(HttpRequest request) {
        return switch (request.method()) {
            case "GET" -> ok(sessions.describe(request), List.of());
            case "POST" ->
                withCookie(sessions.login(
                        request, Parameters.of(request, List.of("user", "secret", "adminKey"), cluster.nowMs())));
            case "DELETE" -> withCookie(sessions.logout(request));
            default -> badMethod("DELETE, GET, POST");
        };
    }

    private HttpResponse withCookie(SessionStore.SessionChange changed) {
        return ok(changed.session(), List.of()).withHeader("Set-Cookie", changed.cookie());
    }

    private HttpResponse api(HttpRequest request, Consumer<@Nullable Object> onRead) {
        Map<String, Route> methods = routes.get(request.path());
        if (methods == null) {
            throw ApiException.notFound("page", request.path());
        }
        Route route = methods.get(request.method());
        if (route == null) {
            return badMethod(String.join(", ", methods.keySet()));
        }
        Principal account = sessions.account(request);
        if (account == null) {
            throw new ApiException(401, Phrase.LOGIN_REQUIRED.with());
        }
        Parameters params = Parameters.of(request, route.parameters(), cluster.nowMs());
        return route.right() == Permission.READ || params.flag("dryRun")
                ? call(route, account, params, onRead)
                : callWithAudit(request, route, account, params);
    }

    private HttpResponse callWithAudit(HttpRequest request, Route route, Principal account, Parameters params) {
        String action = request.method() + " " + request.path();
        try {
            return call(route, account, params, data -> {
                if (!(data instanceof AuditedResult result)) {
                    account.audit(action, params.toString(), "accepted");
                } else if (result.hadEffect()) {
                    account.audit(action, params.toString(), result.outcome());
                } else {
                    account.auditFailure(action, params.toString(), result.outcome());
                }
            });
        } catch (RuntimeException e) {
            account.auditFailure(action, params.toString(), String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private HttpResponse call(Route route, Principal account, Parameters params, Consumer<@Nullable Object> done) {
        if (route.right() == Permission.CHANGE && !account.mayChange()) {
            throw ApiException.forbidden("this session may only look");
        }
        if (route.right() == Permission.OPERATE && !account.mayOperate()) {
            throw ApiException.forbidden("log in as a super user or, if there are no users, with the admin key");
        }
        RequestScopedClient client = new RequestScopedClient(cluster, account::onBehalf);
        Object data = route.endpoint().invoke(client, params);
        done.accept(data);
        return data instanceof HttpResponse file ? file : ok(data, client.missing());
    }

    private HttpResponse ok(@Nullable Object data, List<Text> missing) {
        return HttpResponse.json(200, RecordJson.encode(new Envelope(data, cluster.nowMs(), missing)));
    }

    private static HttpResponse badMethod(String allowed) {
        return failure(405, Phrase.BAD_METHOD.with(arg("allowed", allowed))).withHeader("Allow", allowed);
    }

    private static HttpResponse busy() {
        return failure(503, Phrase.BUSY.with()).withHeader("Retry-After", "1");
    }

    private static HttpResponse failure(int status, Text error) {
        return HttpResponse.json(status, RecordJson.encode(Map.of("error", error)));
    }

    @Override
    public void close() {
        history.close();
        workers.shutdownNow();
        watchers.close();
        restarts.close();
    }
}
