package io.ringmq.console.api;

import io.ringmq.admin.cluster.AdminException;
import io.ringmq.console.api.Accounts.Account;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Cluster;
import io.ringmq.console.cluster.Inquiry;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.Phrase.Text;
import io.ringmq.console.inspect.Json;
import io.ringmq.remoting.transport.ThrottledLog;
import io.ringmq.server.http.HttpHandler;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.http.HttpResponse;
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

/** Serves the console: checks origin, session and rights of a request, and answers it on a worker. Thread-safe. */
public final class ConsoleServer implements HttpHandler, AutoCloseable {
    private static final String PREFIX = "/api/v1/";
    private static final String WATCH = "table/watch";
    private static final int WORKERS = 8;

    /** Requests beyond this many that wait, or that have waited this long, are answered "busy". */
    private static final int MAX_WAITING = 64;

    private static final long MAX_WAIT_MS = 5_000;
    private static final String CONTENT_POLICY =
            "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

    private final Cluster cluster;
    private final Sessions sessions;
    private final Restarts restarts;
    private final History history;
    private final ThrottledLog failures;
    private final StaticPages pages = new StaticPages("/io/ringmq/console/web/");
    private final Map<String, Map<String, Route>> routes = new HashMap<>();
    private final ThreadPoolExecutor workers;
    private final Watchers watchers = new Watchers(ConsoleServer::busy, daemons("console-watch"));

    private enum Right {
        READ,
        CHANGE,
        OPERATE
    }

    /** Returns the data of the answer, or an {@link HttpResponse} that is a file. */
    private interface Endpoint {
        @Nullable
        Object answer(Inquiry inquiry, Parameters given);
    }

    private record Route(Right right, Endpoint endpoint, List<String> parameters) {}

    private record Answer(@Nullable Object data, long at, List<Text> missing) {}

    /**
     * Also goes on with a rolling restart that has restarted this node.
     *
     * @param directory where a rolling restart and the history of the charts outlive this process
     * @param secureRandom makes the tokens of sessions
     */
    public ConsoleServer(Cluster cluster, Accounts accounts, Path directory, RandomGenerator secureRandom) {
        this.cluster = cluster;
        failures = new ThrottledLog(LOG, cluster::uptimeMs);
        sessions = new Sessions(cluster, accounts, secureRandom);
        restarts = new Restarts(cluster, directory.resolve("rolling-restart.json"));
        history = new History(directory.resolve("console-history.json"));
        workers = new ThreadPoolExecutor(
                WORKERS, WORKERS, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(MAX_WAITING), daemons("console"));
        workers.allowCoreThreadTimeOut(true);
        routeQuestions();
        routeActions();
        routeTopicsAndGroups();
        routeMessages();
        routeTables();
        routeUsers(new Users(accounts));
        restarts.resume();
    }

    private static ThreadFactory daemons(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }

    private void routeQuestions() {
        get("overview", new Overviews(cluster, history)::overview, "since");
        get("rings", (inquiry, given) -> new RingReport(inquiry.replicas(RingReport.MAX_AGE_MS)).rings());
        get("topics", Catalog::topics, "search", "sort", "order", "offset", "limit", "format", "system");
        get("groups", Catalog::groups, "search", "sort", "order", "offset", "limit", "format", "topic", "deadLetters");
        get("topic", Catalog::topic, "name", "offset", "limit");
        get("group", Catalog::group, "name", "offset", "limit");
        get("group/clients", Catalog::clients, "name", "offset", "limit");
        get("group/threads", Catalog::threads, "name", "client");
        get("messages/by-id", Messages::byId, "id", "topic", "limit");
        get("messages/by-key", Messages::byKey, "topic", "key", "from", "to", "limit");
        get("messages/by-time", Messages::byTime, "topic", "from", "to", "cursor", "limit");
        get("messages/by-position", Messages::byPosition, "topic", "ring", "queue", "offset", "cursor", "limit");
        get("messages/tail", Messages::tail, "topic", "cursor", "limit");
        get("message", Messages::locate, "topic", "ring", "position");
        get("dead-letters", DeadLetters::list, "group", "from", "to", "cursor", "limit", "open");
        get("dead-letters/export", DeadLetters::export, "group", "open", "from", "to", "cursor", "format");
        get("timers", Messages::timers, "offset", "limit");
        get("transactions", Messages::transactions, "offset", "limit");
        get("settings", SettingsReport::of, "ring");
    }

    private void routeActions() {
        RingActions rings = new RingActions(cluster, restarts);
        route("POST", "actions/reset-offsets", Right.CHANGE, Catalog::reset, "group", "topic", "to", "time", "dryRun");
        change("change-setting", SettingsReport::change, "key", "value", "rings");
        route("POST", "actions/transfer-leader", Right.OPERATE, rings::transfer, "ring", "to", "dryRun");
        route("POST", "actions/maintenance", Right.OPERATE, rings::maintenance, "node", "on", "dryRun");
        route("POST", "actions/rolling-restart", Right.OPERATE, rings::restart, "nodes", "settleSeconds", "dryRun");
        route("DELETE", "actions/rolling-restart", Right.OPERATE, (inquiry, given) -> restarts.cancel());
        get("actions/rolling-restart", (inquiry, given) -> restarts.progress());
    }

    private void routeTopicsAndGroups() {
        get("topic/config", TopicActions::config, "name");
        change("create-topic", TopicActions::create, "name", "rings", "queues", "deduplication");
        change(
                "change-topic",
                TopicActions::change,
                "name",
                "rings",
                "readQueues",
                "writeQueues",
                "readable",
                "writable",
                "deduplication");
        change("delete-topic", TopicActions::delete, "name", "rings");
        get("group/config", GroupActions::config, "name");
        change("create-group", GroupActions::create, "name", "rings", "maxRetries", "consume", "broadcast");
        change("change-group", GroupActions::change, "name", "rings", "maxRetries", "consume", "broadcast");
        change("delete-group", GroupActions::delete, "name", "rings", "deadLetters");
    }

    private void routeMessages() {
        change(
                "send",
                new Sends(cluster)::send,
                "topic",
                "body",
                "encoding",
                "tag",
                "keys",
                "properties",
                "delaySeconds",
                "ring",
                "queue");
        get("message/groups", Consumption::of, "topic", "ring", "position", "offset", "limit");
        get("timers/find", WaitingMessages.TIMED::find, "topic", "search", "from", "limit");
        get("timer", WaitingMessages.TIMED::open, "topic", "ring", "position", "dueAt");
        get("transactions/find", WaitingMessages.HALVES::find, "topic", "search", "from", "limit");
        get("transaction", WaitingMessages.HALVES::open, "topic", "ring", "position");
        change("recall", WaitingMessages::recall, "topic", "ring", "id", "dueAt");
        DeadLetterActions letters = new DeadLetterActions(cluster::nowMs, cluster::uptimeMs);
        change("resend", letters::resend, "group", "messages");
        change("dismiss", letters::dismiss, "group", "messages");
        change("resend-all", letters::resendAll, "group", "until", "dryRun");
        change("dismiss-all", letters::dismissAll, "group", "until", "dryRun");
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

    private void routeUsers(Users users) {
        get("users", users::list, "search", "offset", "limit");
        get("user", users::details, "name");
        change("create-user", users::create, "name", "rings", "secret", "superUser", "enabled");
        change("change-user", users::change, "name", "rings", "secret", "keepSecret", "superUser", "enabled");
        change("delete-user", users::delete, "name", "rings");
        change("set-policy", users::setPolicy, "user", "rings", "resource", "type", "actions", "sources", "decision");
        change("delete-policy", users::deletePolicy, "user", "rings", "resource", "type");
    }

    /** An action for which the rings check the rights. */
    private void change(String action, Endpoint endpoint, String... parameters) {
        route("POST", "actions/" + action, Right.CHANGE, endpoint, parameters);
    }

    private void get(String path, Endpoint endpoint, String... parameters) {
        route("GET", path, Right.READ, endpoint, parameters);
    }

    private void route(String method, String path, Right right, Endpoint endpoint, String... parameters) {
        routes.computeIfAbsent(PREFIX + path, any -> new TreeMap<>())
                .put(method, new Route(right, endpoint, List.of(parameters)));
    }

    /** To be called about once a second. Starts a sample for the charts if one is due, with the rights of this node. */
    public void tick() {
        long nowMs = cluster.nowMs();
        if (history.isDue(nowMs)) {
            try {
                workers.execute(() -> sample(nowMs));
            } catch (RejectedExecutionException e) {
                failures.info("the console is busy or closed, and leaves out a sample of its charts");
            }
        }
    }

    private void sample(long dueMs) {
        try {
            if (cluster.nowMs() - dueMs < MAX_WAIT_MS) {
                history.add(Figures.of(new Inquiry(cluster, request -> request)).sample(dueMs));
            }
        } catch (ApiException refused) {
            failures.info("the console has no figures for its charts: " + refused.getMessage());
        } catch (RuntimeException e) {
            failures.error("the console could not take a sample for its charts", e);
        }
    }

    @Override
    public CompletableFuture<HttpResponse> handle(HttpRequest request) {
        if (request.path().equals(PREFIX + WATCH)) {
            return watchers.serve(data -> respond(request, data)).thenApply(ConsoleServer::secured);
        }
        long cameMs = cluster.uptimeMs();
        try {
            return CompletableFuture.supplyAsync(
                    () -> secured(cluster.uptimeMs() - cameMs > MAX_WAIT_MS ? busy() : respond(request, data -> {})),
                    workers);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(secured(busy()));
        }
    }

    private static HttpResponse secured(HttpResponse response) {
        return response.withHeader("Content-Security-Policy", CONTENT_POLICY)
                .withHeader("Cross-Origin-Resource-Policy", "same-origin")
                .withHeader("Referrer-Policy", "same-origin");
    }

    /** @param read gets the data of a request that changes nothing */
    private HttpResponse respond(HttpRequest request, Consumer<@Nullable Object> read) {
        try {
            if (!request.path().startsWith("/api/")) {
                return pages.serve(request);
            }
            requireSameOrigin(request);
            return request.path().equals(PREFIX + "session") ? session(request) : api(request, read);
        } catch (ApiException e) {
            return failure(e.status(), e.text());
        } catch (AdminException e) {
            ApiException told =
                    e.isTemporary() ? ApiException.unavailable(e.getMessage()) : ApiException.refused(e.getMessage());
            return failure(told.status(), told.text());
        } catch (RuntimeException e) {
            failures.error("the console could not answer " + request.method() + " " + request.path(), e);
            return failure(500, Phrase.INTERNAL.with());
        }
    }

    /** Browsers send Sec-Fetch-Site to secure origins only, and Origin with everything that may change something. */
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
            case "GET" -> answer(sessions.describe(request), List.of());
            case "POST" ->
                withCookie(sessions.login(request, Parameters.of(request, List.of("user", "secret", "adminKey"))));
            case "DELETE" -> withCookie(sessions.logout(request));
            default -> badMethod("DELETE, GET, POST");
        };
    }

    private HttpResponse withCookie(Sessions.Changed changed) {
        return answer(changed.session(), List.of()).withHeader("Set-Cookie", changed.cookie());
    }

    private HttpResponse api(HttpRequest request, Consumer<@Nullable Object> read) {
        Map<String, Route> methods = routes.get(request.path());
        if (methods == null) {
            throw ApiException.notFound("page", request.path());
        }
        Route route = methods.get(request.method());
        if (route == null) {
            return badMethod(String.join(", ", methods.keySet()));
        }
        Account account = sessions.account(request);
        if (account == null) {
            throw new ApiException(401, Phrase.LOGIN_REQUIRED.with());
        }
        Parameters given = Parameters.of(request, route.parameters());
        return route.right() == Right.READ || given.flag("dryRun")
                ? call(route, account, given, read)
                : audited(request, route, account, given);
    }

    private HttpResponse audited(HttpRequest request, Route route, Account account, Parameters given) {
        String action = request.method() + " " + request.path();
        try {
            return call(route, account, given, data -> {
                if (!(data instanceof Audited result)) {
                    account.audit(action, given.toString(), "accepted");
                } else if (result.hadEffect()) {
                    account.audit(action, given.toString(), result.outcome());
                } else {
                    account.auditFailure(action, given.toString(), result.outcome());
                }
            });
        } catch (RuntimeException e) {
            account.auditFailure(action, given.toString(), String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private HttpResponse call(Route route, Account account, Parameters given, Consumer<@Nullable Object> done) {
        if (route.right() == Right.CHANGE && !account.mayChange()) {
            throw ApiException.forbidden("this session may only look");
        }
        if (route.right() == Right.OPERATE && !account.mayOperate()) {
            throw ApiException.forbidden("it takes a super user, or the admin key where there are no users");
        }
        Inquiry inquiry = new Inquiry(cluster, account::onBehalf);
        Object data = route.endpoint().answer(inquiry, given);
        done.accept(data);
        return data instanceof HttpResponse file ? file : answer(data, inquiry.missing());
    }

    private HttpResponse answer(@Nullable Object data, List<Text> missing) {
        return HttpResponse.json(200, Json.encode(new Answer(data, cluster.nowMs(), missing)));
    }

    private static HttpResponse badMethod(String allowed) {
        return failure(405, Phrase.BAD_METHOD.with(allowed)).withHeader("Allow", allowed);
    }

    private static HttpResponse busy() {
        return failure(503, Phrase.BUSY.with()).withHeader("Retry-After", "1");
    }

    private static HttpResponse failure(int status, Text error) {
        return HttpResponse.json(status, Json.encode(Map.of("error", error)));
    }

    @Override
    public void close() {
        history.close();
        workers.shutdownNow();
        watchers.close();
        restarts.close();
    }
}
