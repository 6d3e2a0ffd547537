package io.ringmq.console.api;

import static io.ringmq.console.api.ApiRoutes.PREFIX;
import static io.ringmq.console.cluster.Phrase.arg;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ringmq.console.api.ConsoleAuthenticator.Principal;
import io.ringmq.console.api.Route.Effect;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.console.cluster.RequestScopedClient;
import io.ringmq.remoting.cluster.ClusterException;
import io.ringmq.remoting.transport.ThrottledLog;
import io.ringmq.server.http.HttpHandler;
import io.ringmq.server.http.HttpRequest;
import io.ringmq.server.http.HttpResponse;
import io.ringmq.server.inspect.RecordJson;
import io.ringmq.server.text.Text;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The console's HTTP handler. It checks the origin, credentials and permissions of each request, and serves the request on
 * a worker thread. Thread-safe.
 */
public final class ConsoleServer implements HttpHandler, AutoCloseable {
    private static final String DESCRIPTION = "openapi.json";
    private static final int WORKERS = 8;

    /**
     * The limits on the number of queued requests and on their queueing time. A request beyond either limit gets a
     * "busy" response.
     */
    private static final int MAX_WAITING = 64;

    private static final long MAX_WAIT_MS = 5_000;

    /**
     * Small sends have threads of their own. They mostly wait for the ring, which replicates them together, and need little
     * memory: with the queue there is one for each connection of the port, and their bodies take at most 4 MiB.
     */
    private static final int SENDERS = 64;

    private static final int MAX_WAITING_SENDS = 192;
    private static final int MAX_SMALL_SEND_BYTES = 16 << 10;
    private static final String SEND_PATH = PREFIX + "actions/" + ApiRoutes.SEND;
    private static final String CONTENT_POLICY =
            "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
    private static final Logger LOG = LoggerFactory.getLogger(ConsoleServer.class);

    private final ClusterView cluster;
    private final RequestAuthenticator authenticator;
    private final RollingRestartRunner restarts;
    private final TopicResizes resizes;
    private final ChartHistory history;
    private final ThrottledLog failures;
    private final StaticPages pages = new StaticPages("/io/ringmq/console/web/");
    private final StaticPages description = new StaticPages("/io/ringmq/console/api/");
    private final ApiRoutes routes;
    private final ThreadPoolExecutor workers = pool("console", WORKERS, MAX_WAITING);
    private final ThreadPoolExecutor senders = pool("console-send", SENDERS, MAX_WAITING_SENDS);
    private final WatchDispatcher watchers = new WatchDispatcher(ConsoleServer::busy, daemonThreads("console-watch"));

    private final Preconditions preconditions = new Preconditions(new ChangeLocks(MAX_WAIT_MS));

    private record Envelope(
            @Nullable Object data,
            long at,
            List<Text> missing,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String version) {}

    /** A failure with what the other rings have given or done. */
    private record IncompleteEnvelope(Text error, @Nullable Object data, long at, List<Text> missing) {}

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
        authenticator = new RequestAuthenticator(cluster, accounts, secureRandom);
        restarts = new RollingRestartRunner(cluster, directory.resolve("rolling-restart.json"));
        history = new ChartHistory(directory.resolve("console-history.json"));
        resizes = new TopicResizes(cluster);
        routes = new ApiRoutes(cluster, accounts, history, restarts, resizes);
        restarts.resume();
    }

    private static ThreadPoolExecutor pool(String name, int threads, int maxWaiting) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads, threads, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(maxWaiting), daemonThreads(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static ThreadFactory daemonThreads(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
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

    /** Returns the progress of this node's last rolling restart, for the consoles of other nodes, or null. */
    public @Nullable String restartReport() {
        return restarts.report();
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
        if (request.path().equals(PREFIX + ApiRoutes.WATCH)) {
            return watchers.serve(data -> respond(request, data)).thenApply(ConsoleServer::withSecurityHeaders);
        }
        long receivedMs = cluster.uptimeMs();
        boolean isSmallSend = request.path().equals(SEND_PATH) && request.body().length <= MAX_SMALL_SEND_BYTES;
        try {
            return CompletableFuture.supplyAsync(
                    () -> withSecurityHeaders(
                            cluster.uptimeMs() - receivedMs > MAX_WAIT_MS ? busy() : respond(request, data -> {})),
                    isSmallSend ? senders : workers);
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
            if (request.path().equals(PREFIX + DESCRIPTION)) {
                return description.serve(request, "/" + DESCRIPTION);
            }
            requireSameOrigin(request);
            if (request.path().equals(PREFIX + ApiRoutes.OFFERS.path())) {
                return offers(request);
            }
            return request.path().equals(PREFIX + ApiRoutes.SESSION) ? session(request) : api(request, onRead);
        } catch (ApiException e) {
            HttpResponse refusal = failure(e.status(), e.text());
            return e.status() == 401 && acceptsBasic(request)
                    ? refusal.withHeader("WWW-Authenticate", BasicCredentials.CHALLENGE)
                    : refusal;
        } catch (ClusterException e) {
            ApiException translated =
                    e.isTemporary() ? ApiException.unavailable(e.getMessage()) : ApiException.refused(e.getMessage());
            return failure(translated.status(), translated.text());
        } catch (RuntimeException e) {
            failures.error("the console failed to serve " + request.method() + " " + request.path(), e);
            return failure(500, Phrase.INTERNAL.with());
        }
    }

    /** Returns whether to ask for HTTP Basic. A client that waits to be asked thus never sends its secret in plain text. */
    private static boolean acceptsBasic(HttpRequest request) {
        return !RequestAuthenticator.isFromPages(request)
                && BasicCredentials.isAllowed(request)
                && !request.path().equals(PREFIX + ApiRoutes.SESSION);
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
            case "GET" -> ok(authenticator.describe(request));
            case "POST" ->
                withCookie(authenticator.login(
                        request, Parameters.of(request, ApiRoutes.LOGIN.parameterNames(), cluster.nowMs())));
            case "DELETE" -> withCookie(authenticator.logout(request));
            default -> badMethod("DELETE, GET, POST");
        };
    }

    private HttpResponse offers(HttpRequest request) {
        if (!request.method().equals("GET")) {
            return badMethod("GET");
        }
        Parameters params = Parameters.of(request, ApiRoutes.OFFERS.parameterNames(), cluster.nowMs());
        return ok(authenticator.offers(request, params, routes.all()));
    }

    private HttpResponse withCookie(RequestAuthenticator.SessionChange changed) {
        return ok(changed.session()).withHeader("Set-Cookie", changed.cookie());
    }

    private HttpResponse api(HttpRequest request, Consumer<@Nullable Object> onRead) {
        Map<String, Route> methods = routes.at(request.path());
        if (methods.isEmpty()) {
            throw ApiException.notFound("page", request.path());
        }
        Route route = methods.get(request.method());
        if (route == null) {
            return badMethod(String.join(", ", methods.keySet()));
        }
        Principal account = authenticator.account(request);
        Parameters params = Parameters.of(request, route.operation().parameterNames(), cluster.nowMs());
        return route.effect() == Effect.READ || params.flag("dryRun")
                ? call(request, route, account, params, onRead)
                : callWithAudit(request, route, account, params);
    }

    private HttpResponse callWithAudit(HttpRequest request, Route route, Principal account, Parameters params) {
        String action = request.method() + " " + request.path();
        try {
            return call(request, route, account, params, data -> {
                if (!(data instanceof AuditedResult result)) {
                    account.audit(action, params.toString(), "accepted");
                } else if (!result.hadEffect()) {
                    account.auditFailure(action, params.toString(), result.outcome());
                } else if (route.effect() == Effect.WRITE) {
                    account.auditRepeatable(action, params.toString(), result.outcome());
                } else {
                    account.audit(action, params.toString(), result.outcome());
                }
            });
        } catch (RuntimeException e) {
            account.auditFailure(action, params.toString(), String.valueOf(e.getMessage()));
            throw e;
        }
    }

    private HttpResponse call(
            HttpRequest request, Route route, Principal account, Parameters params, Consumer<@Nullable Object> done) {
        RequestScopedClient client = authorizedClient(route, account, params);
        Object data = route.effect() == Effect.CHANGE
                ? preconditions.<@Nullable Object>run(
                        params,
                        (path, query) -> read(account, path, query),
                        () -> route.endpoint().invoke(client, params))
                : route.endpoint().invoke(client, params);
        done.accept(data);
        if (data instanceof HttpResponse file) {
            return file;
        }
        List<String> gaps = gaps(route, client, data);
        // The pages show the gaps beside the data, whereas a script may look only at the status.
        if (gaps.isEmpty() || RequestAuthenticator.isFromPages(request)) {
            String version = Preconditions.versionOf(route.operation().path(), request.query(), data);
            return HttpResponse.json(
                    200, RecordJson.encode(new Envelope(data, cluster.nowMs(), client.missing(), version)));
        }
        Text error = Phrase.INCOMPLETE.with(arg("detail", String.join("; ", gaps)));
        return HttpResponse.json(
                503, RecordJson.encode(new IncompleteEnvelope(error, data, cluster.nowMs(), client.missing())));
    }

    private @Nullable Object read(Principal account, String path, Map<String, String> query) {
        Route route = Objects.requireNonNull(routes.at(PREFIX + path).get("GET"));
        Parameters params = Parameters.ofQuery(query, route.operation().parameterNames(), cluster.nowMs());
        return route.endpoint().invoke(authorizedClient(route, account, params), params);
    }

    private RequestScopedClient authorizedClient(Route route, Principal account, Parameters params) {
        RequestScopedClient client = new RequestScopedClient(cluster, account.user(), account::onBehalf);
        route.authorize(
                account, params, () -> cluster.localNode().rings().keySet().containsAll(client.ringNames()));
        return client;
    }

    /** Describes the rings that a read lacks, or that have not made a change. */
    private static List<String> gaps(Route route, RequestScopedClient client, @Nullable Object data) {
        if (route.effect() == Effect.READ) {
            return client.isComplete()
                    ? List.of()
                    : client.missing().stream().map(Text::text).toList();
        }
        return data instanceof AuditedResult result
                ? result.rings().stream()
                        .flatMap(
                                ring -> Stream.ofNullable(ring.error()).map(error -> ring.ring() + ": " + error.text()))
                        .toList()
                : List.of();
    }

    private HttpResponse ok(Object data) {
        return HttpResponse.json(200, RecordJson.encode(new Envelope(data, cluster.nowMs(), List.of(), null)));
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
        senders.shutdownNow();
        watchers.close();
        restarts.close();
        resizes.close();
    }
}
