package io.ringmq.broker.access;

import io.ringmq.broker.access.Authorizer.Requirements;
import io.ringmq.broker.access.Authorizer.Verdict;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Refusal;
import io.ringmq.broker.call.RefusalCodec;
import io.ringmq.broker.call.RemotingEndpoint;
import io.ringmq.broker.group.GroupMembers;
import io.ringmq.remoting.access.Access;
import io.ringmq.remoting.access.Access.Level;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.header.LeaderFields;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.ForwardingPolicy;
import io.ringmq.remoting.transport.Gate;
import io.ringmq.remoting.transport.Gate.Limit;
import io.ringmq.remoting.transport.RequestSpec;
import io.ringmq.server.access.AuditLog;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.Rights;
import io.ringmq.server.access.Rights.Rule;
import io.ringmq.server.access.UsedSignatures;
import io.ringmq.server.admin.AdminKey;
import java.net.InetAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The gate of a ring's remoting ports. It looks up the request code and checks the signature, and leaves quotas and
 * rights to the {@link Authorizer}. Thread-safe.
 */
public final class RingGate implements Gate {
    private static final int MAX_ANONYMOUS_CONNECTIONS = 4_096;

    /** Enough for the largest frame, or for four messages of the default size, in buffers that grow by 4 MiB. */
    private static final long MAX_ANONYMOUS_BYTES = 32 << 20;

    private static final long LOGIN_TIMEOUT_MS = 10_000;

    /** One of these comes from every consumer that has a route. Tools name groups in other requests. */
    private static final Set<Integer> OF_CONSUMERS = Set.of(
            RequestCode.GET_CONSUMER_LIST_BY_GROUP,
            RequestCode.PULL_MESSAGE,
            RequestCode.LITE_PULL_MESSAGE,
            RequestCode.POP_MESSAGE);

    private final String ring;
    private final UserAuthenticator accounts;
    private final AccessControl control;
    private final Authorizer authorizer;
    private final UserSessions sessions;
    private final Replica replica;
    private final Caller.ProofCheck replayCheck;

    RingGate(
            String ring,
            UserAuthenticator accounts,
            AccessControl control,
            Clients clients,
            LongSupplier uptimeMs,
            Replica replica) {
        this.ring = ring;
        this.accounts = accounts;
        this.control = control;
        this.replica = replica;
        sessions =
                new UserSessions(accounts, clients.membership, control.quotas().connectionsPerUser());
        authorizer = new Authorizer(ring, accounts, sessions, control, uptimeMs, replica);
        UsedSignatures used = new UsedSignatures();
        replayCheck = proof -> {
            clients.addresses.requireAddressee(proof);
            used.use(proof);
        };
    }

    /** The clients of this replica, and the addresses by which they reach it. */
    public record Clients(GroupMembers membership, LocalAddresses addresses) {}

    /**
     * The state of this replica.
     *
     * @param caughtUp whether it has every change of users that was acknowledged: it holds its {@link UserLease}, and has missed no revocation
     * @param awaitsOtherRings why it may have missed one, if it holds its lease
     */
    record Replica(BooleanSupplier caughtUp, BooleanSupplier leads, Supplier<Optional<String>> awaitsOtherRings) {}

    public Authorizer authorizer() {
        return authorizer;
    }

    /** Returns the equivalent gate for gRPC calls. */
    public GrpcGate forGrpc() {
        return new GrpcGate(accounts, sessions, authorizer);
    }

    UserAuthenticator accounts() {
        return accounts;
    }

    boolean isCaughtUp() {
        return authorizer.isCaughtUp();
    }

    @Override
    public @Nullable Limits limits() {
        return limitsOf(control);
    }

    static @Nullable Limits limitsOf(AccessControl control) {
        return control.enforcing()
                ? new Limits(
                        control.quotas().connectionsPerAddress(),
                        MAX_ANONYMOUS_CONNECTIONS,
                        MAX_ANONYMOUS_BYTES,
                        LOGIN_TIMEOUT_MS)
                : null;
    }

    @Override
    public void exceeded(Limit limit, InetAddress client) {
        control.audit().closed(ring, client, limit);
    }

    @Override
    public void check(Command request, Admission admission) {
        boolean wasCaughtUp = authorizer.isCaughtUp();
        ClientEndpoint client = new RemotingEndpoint(admission.connection());
        UserSessions.Session session = sessions.of(client);
        String peer = session == null
                ? client.address().getAddress().getHostAddress()
                : session.caller().address();
        Caller caller = new Caller(Caller.ANONYMOUS, peer, null);
        Rule rule = null;
        Credentials proof = null;
        Verdict verdict;
        try {
            rule = Rights.BROKER.of(request.code());
            proof = AdminKey.hasSignature(request) ? null : signer(request, client, session);
            caller = proof == null
                    ? accounts.authenticateAdminKey(request, peer, replayCheck)
                    : new Caller(proof.accessKey(), peer, null);
            var _ = accounts.requireEnabled(caller);
            if (proof != null && (session == null || !session.proof().equals(proof))) {
                sessions.onSignedRequest(client, caller, proof);
            }
            admission.authenticated();
            UserAuthenticator.requireAdminKey(rule, request);
            verdict = proof == null
                    ? authorizer.authorize(caller, requirements(request, rule))
                    : authorizer.authorize(
                            caller, requirements(request, rule), request.body().remaining());
        } catch (DeniedException denied) {
            authorizer.noteFailedLogin(denied, Credentials.claimedBy(request), peer, consumerGroup(request));
            Level level = rule == null ? null : rule.level();
            verdict = new Verdict(authorizer.auditDenial(caller, AuditLog.nameOf(request), level, denied), null);
        }
        Refusal refusal = verdict.refusal();
        if (refusal == null) {
            admit(request, admission, new Decision(Objects.requireNonNull(rule), caller, proof, verdict, wasCaughtUp));
        } else {
            refuse(admission, refusal);
        }
    }

    /** Returns the group as which a request consumes, or an empty string. A stranger's body is not parsed. */
    private static String consumerGroup(Command request) {
        return OF_CONSUMERS.contains(request.code()) ? request.fields().getOrDefault("consumerGroup", "") : "";
    }

    /** What the gate has found out about a request that it allows. */
    private record Decision(
            Rule rule, Caller caller, @Nullable Credentials proof, Verdict verdict, boolean wasCaughtUp) {}

    private static void refuse(Admission admission, Refusal refusal) {
        admission.refuse(RefusalCodec.codeOf(refusal.reason()), refusal.text());
    }

    private void admit(Command request, Admission admission, Decision decision) {
        Caller caller = decision.caller;
        String unrecorded = control.audit().refusal(caller, decision.rule);
        if (unrecorded != null) {
            admission.refuse(ResponseCode.SYSTEM_BUSY, unrecorded);
            return;
        }
        // Handlers trust a relayed request, for example to have been counted against its quota. On a commit the mark
        // only keeps the offset from moving back, which the tools that copy offsets rely on.
        boolean keepsMark = decision.proof == null || request.code() == RequestCode.UPDATE_CONSUMER_OFFSET;
        Command trusted = keepsMark ? request : LeaderFields.unmarkRelayed(request);
        Refusal outdated = authorizer.unlessCaughtUp(caller, decision.rule.level(), decision.wasCaughtUp);
        if (outdated != null && decision.proof != null && isCheckedByLeader(request)) {
            trusted = trusted.withField(LeaderFields.CHECKED_SECRETS, accounts.secretsVersion(caller));
        } else if (outdated != null || (decision.proof == null && wasCheckedByOldSecrets(request, caller))) {
            refuse(
                    admission,
                    outdated == null ? authorizer.outdated("the node that forwarded this request") : outdated);
            return;
        } else {
            trusted = LeaderFields.unmarkUnchecked(trusted);
        }
        // The admin handlers verify the signature again, and reject replays.
        admission.admit(
                decision.rule.level() == Level.ADMIN_KEY ? request : caller.stamp(trusted),
                responseFilter(request, decision.rule, caller, decision.proof, decision.verdict));
    }

    /** Stock producers keep sending to a node that has restarted or was removed, which therefore needs no lease for that. */
    private boolean isCheckedByLeader(Command request) {
        return RequestSpec.of(request.code()).forwarding() == ForwardingPolicy.SEND && !replica.leads.getAsBoolean();
    }

    private boolean wasCheckedByOldSecrets(Command request, Caller caller) {
        String checked = request.fields().get(LeaderFields.CHECKED_SECRETS);
        return checked != null && !checked.equals(accounts.secretsVersion(caller));
    }

    private Credentials signer(Command request, ClientEndpoint client, UserSessions.@Nullable Session session)
            throws DeniedException {
        return accounts.verifyClient(
                UserAuthenticator.claimedBy(request),
                secret -> secret.signed(request),
                client,
                session,
                replica.caughtUp);
    }

    private Requirements requirements(Command request, Rule rule) {
        return new Requirements(AuditLog.nameOf(request), rule.level(), () -> accounts.rights(rule, request));
    }

    private UnaryOperator<Command> responseFilter(
            Command request, Rule rule, Caller caller, @Nullable Credentials proof, Verdict verdict) {
        return response -> {
            control.audit().served(ring, caller, request, rule, response);
            if (!response.body().hasRemaining() && request.code() != RequestCode.NOTIFICATION) {
                return response;
            }
            verdict.chargeResponse(response.body().remaining());
            // A step is already committed at this point, and a refusal would claim that it is not.
            Refusal revoked = rule.effect() == Access.Effect.TRAFFIC && request.code() != RequestCode.COMMIT_STEP
                    ? authorizer.recheck(caller, requirements(request, rule), proof)
                    : null;
            return revoked == null ? response : RefusalCodec.toResponse(request, revoked);
        };
    }

    void closed(ClientEndpoint client) {
        sessions.onClosed(client);
    }

    /** Handles a changed or deleted user. The review of its sessions runs asynchronously. */
    void userChanged(User before, Executor executor) {
        accounts.userChanged(before);
        if (control.enforcing()) {
            executor.execute(() -> sessions.review(before));
        }
    }
}
