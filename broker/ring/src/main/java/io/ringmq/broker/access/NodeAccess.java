package io.ringmq.broker.access;

import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Cost;
import io.ringmq.remoting.transport.HandlerTable;
import io.ringmq.remoting.transport.RequestSpec;
import io.ringmq.server.access.AccessCheckRequest;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.DeniedException.Reason;
import io.ringmq.server.access.GuessLimit;
import io.ringmq.server.access.Right;
import io.ringmq.server.access.Rights;
import io.ringmq.server.admin.AdminKey;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Access control for everything outside the rings: the node's own requests, access checks for nameservers, and console
 * logins. A user of any of the node's rings that has caught up is accepted here. Thread-safe.
 */
public final class NodeAccess {
    private static final String CONSOLE = "console";
    private static final Set<Action> READING = Set.of(Action.GET, Action.LIST, Action.SUB);

    private final String nodeId;
    private final @Nullable AccessControl control;
    private final Supplier<List<RingGate>> rings;
    private final Clock clock;
    private final RandomGenerator random;

    /** The signature series for each node and nameserver that this node has sent requests to, by address. */
    private final Map<String, Series> series = new ConcurrentHashMap<>();

    /**
     * Separate series for large requests, which use their own connection and may be overtaken by any number of small
     * ones.
     */
    private final Map<String, Series> bulkySeries = new ConcurrentHashMap<>();

    private record Series(long number, AtomicLong count) {}

    /**
     * A person who has logged in, with a user's secret or through a trusted proxy.
     *
     * @param address the IP address of the browser, or of the proxy
     * @param proofs see {@link UserAuthenticator#userOf}
     * @param person the name that a trusted proxy gave; null after a login with a secret
     */
    public record Login(
            String user,
            String address,
            List<Credentials> proofs,
            @Nullable String person) {
        private Caller caller() {
            return new Caller(user, address, null);
        }

        /** Returns the caller for the audit log. Several people may share a user, so its field "via" names the person. */
        private Caller audited() {
            return new Caller(user, address, via(person));
        }
    }

    /**
     * Creates the access control of a node.
     *
     * @param control null for a node without access control
     * @param rings the gates of the open rings
     */
    public NodeAccess(
            String nodeId,
            @Nullable AccessControl control,
            Supplier<List<RingGate>> rings,
            Clock clock,
            RandomGenerator random) {
        this.nodeId = nodeId;
        this.control = control;
        this.rings = rings;
        this.clock = clock;
        this.random = random;
    }

    /** Returns whether the node has access control, so that people have to log in. */
    public boolean enforced() {
        return control != null;
    }

    /** Returns the number of denials since the start, by reason. */
    public Map<String, Long> refusals() {
        return control == null ? Map.of() : control.audit().refusalCounts();
    }

    /**
     * Signs a request of this node. The signature is valid once, and only at the server with this {@code host:port}.
     * The request has all rights unless it names a {@link Caller}.
     */
    public Command signFor(String address, Command request) {
        if (control == null) {
            return request;
        }
        Series to = (RequestSpec.isBulky(request) ? bulkySeries : series)
                .computeIfAbsent(address, any -> new Series(random.nextLong(), new AtomicLong()));
        return control.key()
                .signInSeries(
                        address,
                        Caller.fromNode(request, nodeId),
                        clock.millis(),
                        to.number,
                        to.count.getAndIncrement());
    }

    /** Returns the handlers for the requests that nameservers send over the connections that this node opened. */
    public HandlerTable.Builder nameserverHandlers() {
        return HandlerTable.builder()
                .on(
                        RequestCode.CHECK_ACCESS,
                        Cost.EVENT_LOOP,
                        (request, responder) -> responder.reply(checkAccess(request)));
    }

    private Command checkAccess(Command request) {
        AccessCheckRequest query = AccessCheckRequest.parse(request);
        List<RingGate> current = currentRings();
        if (control == null || current.isEmpty()) {
            return request.reply(ResponseCode.SERVICE_NOT_AVAILABLE, "this node knows no users now");
        }
        try {
            String user = UserAuthenticator.claimedBy(query.request());
            GuessLimit.Attempt attempt = AdminKey.hasSignature(query.request())
                    ? null
                    : control.guesses().begin(GuessLimit.Source.of(query.address()), user, hasUser(user));
            DeniedException denial = denial(query, current);
            if (attempt != null && denial == null) {
                attempt.succeeded();
            } else if (attempt != null && denial != null && denial.reason() == Reason.BAD_CREDENTIALS) {
                attempt.failed();
            }
            return denial == null
                    ? request.reply(ResponseCode.SUCCESS, null)
                    : AccessCheckRequest.denialResponse(request, denial);
        } catch (DeniedException e) {
            return AccessCheckRequest.denialResponse(request, e);
        }
    }

    /** Returns null if one of the rings allows the request. */
    private static @Nullable DeniedException denial(AccessCheckRequest query, List<RingGate> rings) {
        DeniedException denial = null;
        for (RingGate ring : rings) {
            try {
                Caller caller = ring.accounts().authenticate(query.request(), query.address());
                Rights.Rule rule = Rights.NAMESERVER.of(query.request().code());
                UserAuthenticator.requireAdminKey(rule, query.request());
                ring.accounts()
                        .authorize(caller, rule.level(), () -> rule.needs().of(query.request()));
                return null;
            } catch (DeniedException e) {
                denial = denial == null || denial.reason() == Reason.BAD_CREDENTIALS ? e : denial;
            }
        }
        if (denial != null) {
            rings.getFirst()
                    .authorizer()
                    .noteFailedLogin(denial, Credentials.claimedBy(query.request()), query.address(), "");
        }
        return denial;
    }

    private List<RingGate> currentRings() {
        return rings.get().stream().filter(RingGate::isCaughtUp).toList();
    }

    /** Returns the node's limit on guesses, or null without access control. */
    public @Nullable GuessLimit guesses() {
        return control == null ? null : control.guesses();
    }

    public boolean hasUser(String name) {
        return rings.get().stream().anyMatch(ring -> ring.accounts().user(name) != null);
    }

    /**
     * Logs a person in. Returns null, and audits that, for a wrong name or secret, or a disabled user. The caller must
     * limit attempts.
     */
    public @Nullable Login login(String user, String secret, InetAddress from) {
        return login(user, credentials -> credentials.hasSecret(secret), from, null);
    }

    /**
     * Logs in a person that a trusted proxy has authenticated, as the user of that name. Returns null, and audits that,
     * if there is no enabled user.
     *
     * @param groupUser the user for a person whose name no user has. A disabled user does not fall back to it
     */
    public @Nullable Login loginByProxy(String person, @Nullable String groupUser, InetAddress from) {
        return login(hasUser(person) || groupUser == null ? person : groupUser, any -> true, from, person);
    }

    private @Nullable Login login(String user, Predicate<Credentials> test, InetAddress from, @Nullable String person) {
        if (control == null) {
            return null;
        }
        try {
            return new Login(user, from.getHostAddress(), verify(user, test), person);
        } catch (DeniedException e) {
            control.audit()
                    .denied(
                            CONSOLE,
                            new Caller(Caller.ANONYMOUS, from.getHostAddress(), via(person)),
                            "login",
                            e,
                            true);
            return null;
        }
    }

    private static @Nullable String via(@Nullable String person) {
        return person == null ? null : "proxy:" + person;
    }

    /** Returns a proof from each ring in which the user is enabled and passes the test. There is at least one. */
    private List<Credentials> verify(String name, Predicate<Credentials> test) throws DeniedException {
        List<Credentials> found = new ArrayList<>();
        DeniedException denial =
                new DeniedException(Reason.USER_DISABLED, "the user is enabled in no ring that is open");
        for (RingGate ring : currentRings()) {
            try {
                Credentials proof = ring.accounts().verify(name, test);
                if (ring.accounts().userOf(proof) != null) {
                    found.add(proof);
                }
            } catch (DeniedException e) {
                denial = e;
            }
        }
        if (found.isEmpty()) {
            throw denial;
        }
        return List.copyOf(found);
    }

    private static boolean anyUserMatches(List<RingGate> rings, Login login, Predicate<User> condition) {
        return rings.stream()
                .flatMap(ring -> login.proofs.stream().map(ring.accounts()::userOf))
                .anyMatch(user -> user != null && condition.test(user));
    }

    /**
     * Returns whether the login is still valid. It becomes permanently invalid once the user is disabled or deleted, or
     * loses this secret.
     */
    public boolean isValid(Login login) {
        return anyUserMatches(rings.get(), login, user -> true);
    }

    /** Returns whether a ring whose users are up to date vouches for the login. Otherwise it must not be used for now. */
    public boolean isConfirmed(Login login) {
        return anyUserMatches(currentRings(), login, user -> true);
    }

    /** Returns whether the users of any ring are up to date, so that logins can be checked. */
    public boolean knowsUsers() {
        return control == null || !currentRings().isEmpty();
    }

    public boolean isSuper(Login login) {
        return anyUserMatches(currentRings(), login, User::isSuper);
    }

    /** Returns whether the user may change anything at all. The rings check each individual change. */
    public boolean mayChange(Login login) {
        return anyUserMatches(
                currentRings(),
                login,
                user -> user.isSuper()
                        || user.policies().stream()
                                .anyMatch(policy -> policy.decision() == Policy.Decision.ALLOW
                                        && !READING.containsAll(policy.actions())));
    }

    /** Returns whether one of this node's rings grants a right. The empty name stands for any resource of the type. */
    public boolean has(Login login, Right right) {
        return (control != null && !control.enforcing())
                || currentRings().stream()
                        .anyMatch(ring -> anyUserMatches(
                                List.of(ring),
                                login,
                                user -> right.name().isEmpty()
                                        ? user.hasOnSome(right, login.address)
                                        : user.has(ring.accounts().named(right), login.address)));
    }

    /** Audits that a person lacks a right for an action, and returns the reason. */
    public String deny(Login login, String action, Right right) {
        DeniedException denied = UserAuthenticator.lacks(login.user, login.address, right);
        if (control != null) {
            control.audit().denied(CONSOLE, login.audited(), action, denied, true);
        }
        return denied.remark();
    }

    /** Marks a request of this node so that it has only the person's rights and is audited under their name. */
    public Command onBehalfOf(Login login, Command request) {
        return login.caller().stamp(request);
    }

    /** Audits a person's action that is not a request to a ring. */
    public void audit(Login login, String action, String subject, String outcome) {
        if (control != null) {
            control.audit().event(CONSOLE, login.audited(), action, subject, outcome);
        }
    }

    /** Like {@link #audit}, but rate-limited, for actions that a person can repeat indefinitely. */
    public void auditRepeatable(Login login, String action, String subject, String outcome) {
        if (control != null) {
            control.audit().repeatable(CONSOLE, login.audited(), action, subject, outcome);
        }
    }

    /** Audits a person's failed action. */
    public void auditFailure(Login login, String action, String subject, String reason) {
        if (control != null) {
            control.audit().failed(CONSOLE, login.audited(), action, subject, reason);
        }
    }
}
