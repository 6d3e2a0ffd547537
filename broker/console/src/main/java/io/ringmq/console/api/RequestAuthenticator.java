package io.ringmq.console.api;

import static io.ringmq.console.cluster.Phrase.arg;

import io.ringmq.console.api.ConsoleAuthenticator.Principal;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.ClusterView;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.remoting.transport.ThrottledLog;
import io.ringmq.server.access.AuthProxy;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.http.HttpRequest;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the user of a request: by its session, by the headers of a trusted proxy, or by HTTP Basic, in this order.
 * The last two keep no state, so they work on every node.
 *
 * <p>With DNS rebinding, an attacker's page can reach this port under the attacker's host name. It gains nothing, because
 * cookies and remembered credentials are bound to the host name used for the login, read access without a login
 * requires a loopback name, and the headers of a proxy on this machine require one of the proxy's names. Thread-safe.
 */
final class RequestAuthenticator {
    private static final Pattern LOOPBACK_NAME = Pattern.compile("(?i)(localhost|127(\\.\\d{1,3}){3}|\\[::1])(:\\d+)?");
    private static final List<String> PROXY_HEADERS = List.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via");

    private final ClusterView cluster;
    private final ConsoleAuthenticator accounts;
    private final SessionStore sessions;
    private final GuessLimit guesses;
    private final ThrottledLog refusals;
    private final ThrottledLog traffic;

    enum Method {
        COOKIE,
        PROXY,
        BASIC
    }

    /**
     * What a caller may do.
     *
     * @param proxyUser the person that a trusted proxy has named, even if that person has no user
     */
    record Session(
            String cluster,
            String node,
            String login,
            boolean loggedIn,
            @Nullable String user,
            @Nullable Method authenticatedBy,
            @Nullable String proxyUser,
            boolean mayRead,
            boolean mayChange,
            boolean mayOperate,
            List<String> nameservers) {}

    /** A caller with the {@linkplain ApiOperation#shortName names} of the routes that it may use. */
    record Offers(Session session, List<String> routes) {}

    /** A session after a login or logout, and the matching Set-Cookie header. */
    record SessionChange(Session session, String cookie) {}

    /**
     * The result of an authentication.
     *
     * @param account null if a login is required
     * @param method null for a caller who has not logged in
     */
    private record Identity(
            @Nullable Principal account,
            @Nullable Method method,
            @Nullable String proxyUser) {}

    /**
     * Creates an authenticator without sessions.
     *
     * @param random a cryptographically secure generator
     */
    RequestAuthenticator(ClusterView cluster, ConsoleAuthenticator accounts, RandomGenerator random) {
        this.cluster = cluster;
        this.accounts = accounts;
        sessions = new SessionStore(cluster, random);
        GuessLimit shared = accounts.guesses();
        guesses = shared == null ? new GuessLimit(cluster::uptimeMs, random) : shared;
        refusals = new ThrottledLog(AnonymousPrincipal.LOG, cluster::uptimeMs);
        traffic = new ThrottledLog(AnonymousPrincipal.LOG, cluster::uptimeMs);
    }

    /**
     * Returns whether the console's pages made a request. They have a login form, so they get no Basic challenge, and
     * the Basic credentials that a browser adds for a proxy in front of the node are ignored.
     */
    static boolean isFromPages(HttpRequest request) {
        return "RingMQ".equals(request.header("X-Requested-With"));
    }

    /**
     * Returns the principal of a request.
     *
     * @throws ApiException if it has none, or its credentials are refused
     */
    Principal account(HttpRequest request) {
        Identity identity = identify(request);
        if (identity.account() != null) {
            return identity.account();
        }
        throw new ApiException(
                401,
                identity.proxyUser() == null
                        ? Phrase.LOGIN_REQUIRED.with()
                        : Phrase.UNKNOWN_PROXY_USER.with(arg("name", identity.proxyUser())));
    }

    private Identity identify(HttpRequest request) {
        String person = person(request);
        Principal inSession = sessions.find(request, person);
        if (inSession != null) {
            requireCurrentUsers(inSession.isConfirmed());
            return new Identity(inSession, Method.COOKIE, null);
        }
        // Groups alone would hide a disabled user, and a client can make some proxies drop a header of its choice.
        if (!person.isEmpty()) {
            return byProxy(request, person);
        }
        BasicCredentials basic = isFromPages(request) ? null : BasicCredentials.of(request);
        return basic == null ? guest(request) : byBasic(request, basic);
    }

    /** Returns the person that a trusted proxy names, or an empty string. */
    private String person(HttpRequest request) {
        AuthProxy proxy = accounts.proxy();
        InetAddress from = request.remoteAddress().getAddress();
        if (!proxy.trusts(from)) {
            if (!proxy.from().isEmpty() && request.header(proxy.userHeader()) != null) {
                refusals.info("the console ignores the header " + proxy.userHeader() + " from " + from.getHostAddress()
                        + ", because that address is not in authProxyFrom");
            }
            return "";
        }
        String person = proxyHeader(request, proxy.userHeader());
        if (!person.isEmpty() && proxy.mayBeRebound(from, request.tls(), String.valueOf(request.header("Host")))) {
            throw ApiException.forbidden(
                    "the host name of this request is not in authProxyHosts; add it there if it is the proxy's name");
        }
        return person;
    }

    private static void requireCurrentUsers(boolean areCurrent) {
        if (!areCurrent) {
            throw ApiException.unavailable("this node has not caught up with a leader, so its users may be outdated;"
                    + " use another node, or 'ringmq admin status' with the admin key");
        }
    }

    private Identity byProxy(HttpRequest request, String person) {
        requireCurrentUsers(accounts.knowsUsers());
        AuthProxy proxy = accounts.proxy();
        String groupUser =
                proxy.groups().isEmpty() ? null : proxy.userOfGroups(proxyHeader(request, proxy.groupsHeader()));
        Principal account =
                accounts.loginByProxy(person, groupUser, request.remoteAddress().getAddress());
        return new Identity(account, account == null ? null : Method.PROXY, person);
    }

    /** Returns a header as UTF-8, or an empty string. A repeated header is refused, because the client may have sent one. */
    private static String proxyHeader(HttpRequest request, String name) {
        if (request.repeats(name)) {
            throw ApiException.badParameter(name, "is repeated; the proxy must replace this header, not add to it");
        }
        String value = Objects.requireNonNullElse(request.header(name), "");
        // strip() would also remove Unicode's spaces, and turn another person's name into that of a user.
        return new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).trim();
    }

    private Identity byBasic(HttpRequest request, BasicCredentials basic) {
        // The secret has already crossed the network, but a script that fails does not send it for years.
        if (!BasicCredentials.isAllowed(request)) {
            throw new ApiException(403, Phrase.TLS_REQUIRED.with());
        }
        return new Identity(
                verify(request, accounts.isEnabled() ? basic.user() : null, basic.secret()), Method.BASIC, null);
    }

    private Identity guest(HttpRequest request) {
        InetAddress from = request.remoteAddress().getAddress();
        boolean local = from.isLoopbackAddress()
                && LOOPBACK_NAME.matcher(String.valueOf(request.header("Host"))).matches()
                && PROXY_HEADERS.stream().allMatch(name -> request.header(name) == null);
        return new Identity(local && !accounts.isEnabled() ? anonymous(from, false) : null, null, null);
    }

    private Principal anonymous(InetAddress from, boolean hasAdminKey) {
        return new AnonymousPrincipal(accounts, from, hasAdminKey, refusals, traffic);
    }

    /**
     * Checks a secret. Concurrent requests cannot exceed the limit on guesses.
     *
     * @param user null for the admin key
     */
    private synchronized Principal verify(HttpRequest request, @Nullable String user, String secret) {
        requireCurrentUsers(accounts.knowsUsers());
        GuessLimit.Attempt attempt;
        try {
            attempt = guesses.begin(source(request), user == null ? "" : user, user != null && accounts.hasUser(user));
        } catch (DeniedException limited) {
            throw new ApiException(429, Phrase.TOO_MANY_LOGINS.with());
        }
        InetAddress from = request.remoteAddress().getAddress();
        Principal account = user == null ? verifyAdminKey(secret, from) : accounts.login(user, secret, from);
        if (account == null) {
            attempt.failed();
            throw new ApiException(401, Phrase.LOGIN_FAILED.with());
        }
        attempt.succeeded();
        return account;
    }

    /** The last client in a forwarding header is the one that the nearest proxy has appended. */
    private GuessLimit.Source source(HttpRequest request) {
        GuessLimit.Source address =
                GuessLimit.Source.of(request.remoteAddress().getAddress().getHostAddress());
        String person = person(request);
        if (!person.isEmpty()) {
            return address.ofPerson(person);
        }
        String chain = Stream.of("X-Forwarded-For", "X-Real-IP", "Forwarded")
                .map(request::header)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse("");
        return address.forwardedFor(chain.substring(chain.lastIndexOf(',') + 1).strip());
    }

    private @Nullable Principal verifyAdminKey(String secret, InetAddress from) {
        AdminKey key = cluster.localNode().key();
        if (key == null) {
            throw ApiException.refused("this node has no adminKeyFile; set it and start the node again");
        }
        Principal account = anonymous(from, key.matches(secret));
        if (!account.mayOperate()) {
            account.auditFailure("login", "with the admin key", "refused");
            return null;
        }
        return account;
    }

    /** Describes the caller. The pages begin with this request, so it counts as the login of a proxy's user. */
    Session describe(HttpRequest request) {
        Identity identity = identify(request);
        if (identity.method() == Method.PROXY && identity.account() != null) {
            identity.account().auditRepeatable("login", "", "ok");
        }
        return describe(identity);
    }

    /** Lists the routes that the caller may use on the topic and the group in the parameters, or on any if there is none. */
    Offers offers(HttpRequest request, Parameters params, Stream<Route> routes) {
        Identity identity = identify(request);
        Principal account = identity.account();
        String topic = params.text("topic", "");
        String group = params.text("group", "");
        return new Offers(
                describe(identity),
                routes.filter(route -> account != null && route.allows(account, topic, group))
                        .map(route -> route.operation().shortName())
                        .toList());
    }

    private Session describe(Identity identity) {
        Principal account = identity.account();
        return new Session(
                cluster.localNode().cluster(),
                cluster.localNode().nodeId(),
                accounts.isEnabled() ? "user" : "adminKey",
                identity.method() != null,
                account == null ? null : account.user(),
                identity.method(),
                identity.proxyUser(),
                account != null,
                account != null && account.mayChange(),
                account != null && account.mayOperate(),
                account == null ? List.of() : cluster.localNode().nameservers());
    }

    SessionChange login(HttpRequest request, Parameters params) {
        Principal account;
        if (accounts.isEnabled()) {
            account = verify(request, params.text("user"), params.secret("secret"));
            account.auditRepeatable("login", "", "ok");
        } else {
            account = verify(request, null, params.secret("adminKey"));
            account.audit("login", "with the admin key", "done");
        }
        return new SessionChange(
                describe(new Identity(account, Method.COOKIE, null)), sessions.open(request, person(request), account));
    }

    SessionChange logout(HttpRequest request) {
        String cookie = sessions.close(request);
        String person = person(request);
        return new SessionChange(describe(person.isEmpty() ? guest(request) : byProxy(request, person)), cookie);
    }
}
