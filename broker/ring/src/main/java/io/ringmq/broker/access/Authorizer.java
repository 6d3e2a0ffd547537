package io.ringmq.broker.access;

import io.ringmq.broker.call.Call;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusedException;
import io.ringmq.broker.call.TopicRights;
import io.ringmq.broker.call.Visibility;
import io.ringmq.broker.traffic.ConsumerActivity;
import io.ringmq.remoting.access.Access.Level;
import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.message.GroupNames;
import io.ringmq.remoting.message.TopicNames;
import io.ringmq.remoting.transport.TokenBucket;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.DeniedException.Reason;
import io.ringmq.server.access.Right;
import io.ringmq.server.access.Rights;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what an authenticated caller may do on a ring, in any protocol. It checks quotas and rights, and audits
 * refusals. Verdicts are not cached, so a change takes effect as soon as this replica has applied it. Thread-safe.
 */
public final class Authorizer implements TopicRights {
    private static final int MAX_NOTED_GROUPS = 4;

    /** An explanation advises granting the right, so a client must not be able to name a pattern. */
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w%|-]+");

    private final String ring;
    private final UserAuthenticator accounts;
    private final UserSessions sessions;
    private final AccessControl control;
    private final LongSupplier uptimeMs;
    private final RingGate.Replica replica;
    private volatile @Nullable ConsumerActivity activity;

    /**
     * The permissions that a request requires.
     *
     * @param action the request's name in the audit log
     * @param rights all the rights that a normal user needs; not evaluated for other callers
     */
    public record Requirements(String action, Level level, Supplier<List<Right>> rights) {}

    /**
     * The decision on a request.
     *
     * @param refusal null if the request is admitted
     * @param bytes the rate limiter that the response counts against, or null if there is none
     */
    public record Verdict(
            @Nullable Refusal refusal, @Nullable TokenBucket bytes) {
        public void chargeResponse(int responseBytes) {
            if (bytes != null) {
                bytes.charge(responseBytes);
            }
        }
    }

    Authorizer(
            String ring,
            UserAuthenticator accounts,
            UserSessions sessions,
            AccessControl control,
            LongSupplier uptimeMs,
            RingGate.Replica replica) {
        this.ring = ring;
        this.accounts = accounts;
        this.sessions = sessions;
        this.control = control;
        this.uptimeMs = uptimeMs;
        this.replica = replica;
    }

    boolean isCaughtUp() {
        return replica.caughtUp().getAsBoolean();
    }

    /** Counts a client's request against its user's rate limits, then checks its rights. */
    public Verdict authorize(Caller caller, Requirements requirements, int requestBytes) {
        TokenBucket bytes = null;
        try {
            User user = accounts.requireEnabled(caller);
            bytes = user == null ? null : charge(user, requestBytes);
            accounts.authorize(caller, requirements.level, requirements.rights);
            return new Verdict(null, bytes);
        } catch (DeniedException denied) {
            return new Verdict(deny(caller, requirements, denied), bytes);
        }
    }

    /**
     * Checks rights only. This is for forwarded requests, which the receiving node has already counted, and for holders
     * of the admin key.
     */
    public Verdict authorize(Caller caller, Requirements requirements) {
        try {
            accounts.authorize(caller, requirements.level, requirements.rights);
            return new Verdict(null, null);
        } catch (DeniedException denied) {
            return new Verdict(deny(caller, requirements, denied), null);
        }
    }

    /** Sets where the refusals of consumers are noted, so that their groups can be explained. */
    public void noteDenialsIn(ConsumerActivity consumers) {
        activity = consumers;
    }

    private @Nullable Refusal deny(Caller caller, Requirements requirements, DeniedException denied) {
        Refusal refusal = auditDenial(caller, requirements.action, requirements.level, denied);
        Right lacking = denied.lacking();
        String user = caller.user();
        ConsumerActivity consumers = activity;
        if (refusal == null || lacking == null || user == null || consumers == null) {
            return refusal;
        }
        String address = caller.address();
        if (lacking.actions().containsAll(List.of(Action.PUB, Action.SUB))) {
            // A gRPC consumer fails at the query for its route, which names no group.
            Right needed = new Right(lacking.type(), lacking.name(), List.of(Action.SUB));
            if (isConsuming(needed)) {
                consumers.denied(
                        "",
                        user,
                        address,
                        needed,
                        group -> lacks(user, needed, address)
                                && !lacks(user, new Right(Right.ResourceType.GROUP, group, needed.actions()), address));
            }
        } else if (isConsuming(lacking)) {
            requirements.rights.get().stream()
                    .filter(right -> right.type() == Right.ResourceType.GROUP && isConsuming(right))
                    .map(Right::name)
                    .distinct()
                    .limit(MAX_NOTED_GROUPS)
                    .forEach(group ->
                            consumers.denied(group, user, address, lacking, any -> lacks(user, lacking, address)));
        }
        return refusal;
    }

    /**
     * Notes a request whose credentials were refused, for the explanations of groups and clusters.
     *
     * @param claimed the user that the request names, or null
     * @param group the consumer group that it names, or an empty string
     */
    void noteFailedLogin(DeniedException denied, @Nullable String claimed, String address, String group) {
        // An unknown name may be a secret in the wrong field.
        User user = claimed == null ? null : accounts.user(claimed);
        String reason = switch (denied.reason()) {
            case NO_SIGNATURE -> "no valid signature";
            case USER_DISABLED -> "disabled user";
            case BAD_CREDENTIALS -> user == null ? "unknown user" : "wrong secret";
            default -> null;
        };
        ConsumerActivity consumers = activity;
        if (reason != null && consumers != null && control.enforcing() && isCaughtUp()) {
            String name = user == null ? "" : user.name();
            boolean isPlain = group.length() <= GroupNames.MAX_LENGTH
                    && PLAIN_NAME.matcher(group).matches();
            consumers
                    .logins()
                    .refused(isPlain ? group : "", name, address, reason, any -> isUserOf(any, name, address));
        }
    }

    private boolean isUserOf(String group, String name, String address) {
        User user = accounts.user(name);
        return user != null
                && !user.isSuper()
                && user.has(new Right(Right.ResourceType.GROUP, group, List.of(Action.SUB)), address);
    }

    private static boolean isConsuming(Right right) {
        return right.actions().get(0) == Action.SUB
                && right.name().length() <= TopicNames.MAX_INTERNAL_LENGTH
                && PLAIN_NAME.matcher(right.name()).matches();
    }

    private boolean lacks(String name, Right right, String address) {
        User user = accounts.user(name);
        return user != null && !user.isSuper() && !user.has(right, address);
    }

    /**
     * Audits a denial, including one from a protocol's authentication.
     *
     * @param level the level that the request needs, or null if the request is unknown
     * @return null if access control is permissive and the request is served anyway
     */
    public @Nullable Refusal auditDenial(Caller caller, String action, @Nullable Level level, DeniedException denied) {
        boolean enforced = level == null || level == Level.SUPER_USER || control.enforcing();
        control.audit().denied(ring, caller, action, denied, enforced);
        if (!enforced) {
            return null;
        }
        boolean dependsOnState = denied.reason() == Reason.BAD_CREDENTIALS
                || denied.reason() == Reason.USER_DISABLED
                || denied.reason() == Reason.NO_RIGHT;
        if (dependsOnState && !isCaughtUp()) {
            return new Refusal(
                    Refusal.Reason.UNAVAILABLE,
                    outdated("this node").text() + "; according to its current state: " + denied.remark());
        }
        return refusal(denied);
    }

    /**
     * Returns the refusal for a user's request if this replica may have lacked a change of users, or else null.
     *
     * @param wasCaughtUp from before the request was checked, because the replica may catch up during the check
     */
    @Nullable
    Refusal unlessCaughtUp(Caller caller, Level level, boolean wasCaughtUp) {
        boolean enforced = control.enforcing() || level == Level.SUPER_USER;
        return enforced && caller.user() != null && !wasCaughtUp ? outdated("this node") : null;
    }

    Refusal outdated(String node) {
        Optional<String> awaited = replica.awaitsOtherRings().get();
        if (awaited.isPresent()) {
            return new Refusal(Refusal.Reason.UNAVAILABLE, "ring " + ring + " serves no users: " + awaited.get());
        }
        return new Refusal(
                Refusal.Reason.UNAVAILABLE,
                node + " has not caught up with a leader of ring " + ring
                        + ", so its users may be outdated; try again");
    }

    /**
     * Checks an admitted request again after it has waited, as a pull may for half a minute.
     *
     * @param proof the secret that signed the request, if it came from a client
     * @return null if the request may continue
     */
    public @Nullable Refusal recheck(Caller caller, Requirements requirements, @Nullable Credentials proof) {
        if (!control.enforcing()) {
            return null;
        }
        boolean wasCaughtUp = isCaughtUp();
        try {
            accounts.authorize(caller, requirements.level, requirements.rights);
            if (proof != null && accounts.userOf(proof) == null) {
                throw new DeniedException(Reason.BAD_CREDENTIALS, "the secret was withdrawn while the request waited");
            }
            return unlessCaughtUp(caller, requirements.level, wasCaughtUp);
        } catch (DeniedException denied) {
            control.audit().denied(ring, caller, requirements.action, denied, true);
            return refusal(denied);
        }
    }

    @Override
    public @Nullable Refusal recheck(Call call, String group, String topic) {
        List<Action> sub = List.of(Action.SUB);
        List<Right> rights = List.of(new Right(Right.ResourceType.GROUP, group, sub), Right.onMessages(topic, sub));
        return recheck(call.caller(), new Requirements(call.name(), Level.USER, () -> rights), null);
    }

    private static Refusal refusal(DeniedException denied) {
        Refusal.Reason reason = switch (denied.reason()) {
            case UNKNOWN_CODE -> Refusal.Reason.UNSUPPORTED;
            case TOO_MANY_GUESSES, CONNECTIONS_PER_USER, REQUEST_RATE, BYTE_RATE -> Refusal.Reason.BUSY;
            case NO_SIGNATURE, BAD_CREDENTIALS, BAD_ADMIN_KEY, USER_DISABLED, NO_RIGHT -> Refusal.Reason.NO_RIGHT;
        };
        return new Refusal(reason, denied.remark());
    }

    /** Counts a request against its user's rate limits, and returns the limiter that its response counts against. */
    private TokenBucket charge(User user, int requestBytes) throws DeniedException {
        UserAuthenticator.Account account = accounts.of(user);
        long nowMs = uptimeMs.getAsLong();
        if (!account.requests().tryTake(1, nowMs)) {
            throw new DeniedException(
                    Reason.REQUEST_RATE,
                    "user " + user.name() + " makes more than "
                            + control.quotas().requestsPerSecond()
                            + " requests a second; slow down, or raise maxRequestsPerUser");
        }
        if (!account.bytes().tryTake(requestBytes, nowMs)) {
            throw new DeniedException(
                    Reason.BYTE_RATE,
                    "user " + user.name() + " moves more than "
                            + control.quotas().bytesPerSecond()
                            + " bytes a second; slow down, or raise maxBytesPerUser");
        }
        return account.bytes();
    }

    @Override
    public void require(Call call, String topic, Action... anyOf) {
        Caller caller = call.caller();
        try {
            User user = accounts.requireEnabled(caller);
            if (user != null) {
                accounts.require(user, Right.onMessages(topic, List.of(anyOf)), caller.address());
            }
        } catch (DeniedException denied) {
            control.audit().denied(ring, caller, call.name(), denied, control.enforcing());
            if (control.enforcing()) {
                throw new RefusedException(
                        Refusal.Reason.NO_RIGHT,
                        "user " + caller.user() + " at " + caller.address() + " lacks the right "
                                + Right.displayName(List.of(anyOf))
                                + " on the topic of this message; the audit log names it",
                        denied);
            }
        }
    }

    @Override
    public boolean mayPublish(ClientEndpoint client, String topic) {
        return !control.enforcing() || sessions.has(client, List.of(Right.onTopic(topic, List.of(Action.PUB))));
    }

    @Override
    public boolean mayConsume(ClientEndpoint client, String group, String topic) {
        return !control.enforcing() || sessions.has(client, Rights.subscribing(group, Stream.of(topic)));
    }

    @Override
    public Visibility visibility(Caller caller) {
        return control.enforcing() ? accounts.visibility(caller) : Visibility.ALL;
    }
}
