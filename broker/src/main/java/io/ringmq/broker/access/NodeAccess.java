package io.ringmq.broker.access;

import io.ringmq.remoting.access.AccessQuestion;
import io.ringmq.remoting.access.Caller;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.access.DeniedException;
import io.ringmq.remoting.access.DeniedException.Reason;
import io.ringmq.remoting.access.Right.Action;
import io.ringmq.remoting.access.Rights;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.HandlerTable;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Access control for what belongs to no ring: the node's own requests, the questions of nameservers, and logins to the console.
 * A user of any ring of the node counts here. Thread-safe.
 */
public final class NodeAccess {
    private static final String CONSOLE = "console";
    private static final Set<Action> READING = Set.of(Action.GET, Action.LIST, Action.SUB);

    private final String nodeId;
    private final @Nullable AccessControl control;
    private final Supplier<List<RingGate>> rings;
    private final Clock clock;
    private final RandomGenerator random;

    /**
     * A person who has shown a user's secret.
     *
     * @param address IP address of the browser
     */
    public record Login(Credentials credentials, String address) {
        public String user() {
            return credentials.accessKey();
        }

        private Caller caller() {
            return new Caller(user(), address, null);
        }
    }

    /**
     * @param control null for a node without access control
     * @param rings the gates of the rings that are open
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

    /** Whether the node has access control, so that people have to log in. */
    public boolean enforced() {
        return control != null;
    }

    /** How much was denied since the start, by reason. */
    public Map<String, Long> refusals() {
        return control == null ? Map.of() : control.audit().refusalCounts();
    }

    /** Signs a request of this node. It has all rights, unless it names a {@link Caller}. */
    public Command sign(Command request) {
        return control == null
                ? request
                : control.key().sign(Caller.fromNode(request, nodeId), clock.millis(), random.nextLong());
    }

    /** What nameservers ask over the connections that this node has made. */
    public HandlerTable questions() {
        return HandlerTable.builder()
                .on(RequestCode.CHECK_ACCESS, (question, responder) -> responder.reply(answer(question)))
                .build();
    }

    private Command answer(Command question) {
        AccessQuestion asked = AccessQuestion.parse(question);
        DeniedException denial = null;
        for (RingGate ring : rings.get().stream().filter(RingGate::isCaughtUp).toList()) {
            try {
                Caller caller = ring.accounts().authenticate(asked.request(), asked.address());
                ring.accounts()
                        .authorize(caller, Rights.NAMESERVER.of(asked.request().code()), asked.request());
                return question.reply(ResponseCode.SUCCESS, null);
            } catch (DeniedException e) {
                denial = denial == null || denial.reason() == Reason.BAD_CREDENTIALS ? e : denial;
            }
        }
        return denial == null
                ? question.reply(ResponseCode.SERVICE_NOT_AVAILABLE, "this node knows no users now")
                : AccessQuestion.denying(question, denial);
    }

    /** Logs a person in, and audits it. Null for a wrong name or secret, or a disabled user. The caller limits attempts. */
    public @Nullable Login login(String user, String secret, InetAddress from) {
        if (control == null) {
            return null;
        }
        try {
            Login login =
                    new Login(Credentials.of(verified(user, secret).get(0).name(), secret), from.getHostAddress());
            audit(login, "login", "", "ok");
            return login;
        } catch (DeniedException e) {
            control.audit().denied(CONSOLE, new Caller(Caller.NOBODY, from.getHostAddress(), null), "login", e, true);
            return null;
        }
    }

    /** The enabled user with this secret, as each ring has it; at least one. */
    private List<User> verified(String name, String secret) throws DeniedException {
        List<User> found = new ArrayList<>();
        DeniedException denial =
                new DeniedException(Reason.USER_DISABLED, "the user is enabled in no ring that is open");
        for (RingGate ring : rings.get()) {
            try {
                found.add(ring.accounts().verify(name, credentials -> credentials.hasSecret(secret)));
            } catch (DeniedException e) {
                denial = e;
            }
        }
        found.removeIf(user -> !user.enabled());
        if (found.isEmpty()) {
            throw denial;
        }
        return found;
    }

    private boolean holds(Login login, Predicate<User> condition) {
        try {
            return verified(login.user(), login.credentials.secretKey()).stream()
                    .anyMatch(condition);
        } catch (DeniedException e) {
            return false;
        }
    }

    /** False once the user is disabled or deleted, or has this secret no more. */
    public boolean isValid(Login login) {
        return holds(login, user -> true);
    }

    public boolean isSuper(Login login) {
        return holds(login, User::isSuper);
    }

    /** Whether the user is allowed to change anything at all. The rings check each change. */
    public boolean mayChange(Login login) {
        return holds(
                login,
                user -> user.isSuper()
                        || user.policies().stream()
                                .anyMatch(policy -> policy.decision() == Policy.Decision.ALLOW
                                        && !READING.containsAll(policy.actions())));
    }

    /** A request of this node that has only the rights of the person, and is audited as theirs. */
    public Command onBehalfOf(Login login, Command request) {
        return login.caller().stamp(request);
    }

    /** Audits what a person did that is no request to a ring. */
    public void audit(Login login, String action, String subject, String outcome) {
        if (control != null) {
            control.audit().event(CONSOLE, login.caller(), action, subject, outcome);
        }
    }
}
