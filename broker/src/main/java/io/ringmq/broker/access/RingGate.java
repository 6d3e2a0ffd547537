package io.ringmq.broker.access;

import io.ringmq.broker.access.Authorizer.Demand;
import io.ringmq.broker.access.Authorizer.Verdict;
import io.ringmq.broker.feature.ClientEndpoint;
import io.ringmq.broker.feature.Refusal;
import io.ringmq.broker.feature.Refusals;
import io.ringmq.broker.feature.RemotingEndpoint;
import io.ringmq.broker.group.Membership;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.transport.Gate;
import io.ringmq.remoting.transport.Gate.Limit;
import io.ringmq.server.access.AuditLog;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.Rights;
import io.ringmq.server.access.Rights.Level;
import io.ringmq.server.access.Rights.Rule;
import io.ringmq.server.access.UsedSignatures;
import io.ringmq.server.admin.AdminKey;
import java.net.InetAddress;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The gate of a ring's ports for remoting: it looks up the code of a request and checks its signature, and leaves quotas and
 * rights to the {@link Authorizer}. Thread-safe.
 */
public final class RingGate implements Gate {
    private static final int MAX_ANONYMOUS_CONNECTIONS = 4_096;

    /** Room for the largest frame, or for four messages of the default size, in buffers that grow by 4 MiB. */
    private static final long MAX_ANONYMOUS_BYTES = 32 << 20;

    private static final long LOGIN_TIMEOUT_MS = 10_000;

    private final String ring;
    private final Accounts accounts;
    private final AccessControl control;
    private final Authorizer authorizer;
    private final Sessions sessions;
    private final Caller.Demand onceAndHere;

    /** @param caughtUp whether this replica has applied, since its start, all that was committed before */
    RingGate(
            String ring,
            Accounts accounts,
            AccessControl control,
            Clients clients,
            LongSupplier uptimeMs,
            BooleanSupplier caughtUp) {
        this.ring = ring;
        this.accounts = accounts;
        this.control = control;
        sessions = new Sessions(accounts, clients.membership, control.quotas().connectionsPerUser());
        authorizer = new Authorizer(ring, accounts, sessions, control, uptimeMs, caughtUp);
        UsedSignatures used = new UsedSignatures();
        onceAndHere = proof -> {
            clients.reach.requireAddressee(proof);
            used.use(proof);
        };
    }

    /** The clients of this replica, and the addresses by which they reach it. */
    public record Clients(Membership membership, OwnAddresses reach) {}

    public Authorizer authorizer() {
        return authorizer;
    }

    /** The same gate for the calls of gRPC clients. */
    public GrpcGate forGrpc() {
        return new GrpcGate(accounts, sessions, authorizer);
    }

    Accounts accounts() {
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
        ClientEndpoint client = new RemotingEndpoint(admission.connection());
        Sessions.Session session = sessions.of(client);
        String peer = session == null
                ? client.address().getAddress().getHostAddress()
                : session.caller().address();
        Caller caller = new Caller(Caller.NOBODY, peer, null);
        Rule rule = null;
        Credentials proof = null;
        Verdict verdict;
        try {
            rule = Rights.BROKER.of(request.code());
            proof = AdminKey.isClaimedBy(request) ? null : accounts.signer(request);
            caller = proof == null
                    ? accounts.keyHolder(request, peer, onceAndHere)
                    : new Caller(proof.accessKey(), peer, null);
            var unused = accounts.enabled(caller);
            if (proof != null && (session == null || !session.proof().equals(proof))) {
                sessions.signed(client, caller, proof);
            }
            admission.authenticated();
            Accounts.requireAdminKey(rule, request);
            verdict = proof == null
                    ? authorizer.authorize(caller, demand(request, rule))
                    : authorizer.authorize(
                            caller, demand(request, rule), request.body().remaining());
        } catch (DeniedException denied) {
            Level level = rule == null ? null : rule.level();
            verdict = new Verdict(authorizer.denied(caller, AuditLog.nameOf(request), level, denied), null);
        }
        Refusal refusal = verdict.refusal();
        if (refusal != null) {
            admission.refuse(Refusals.codeOf(refusal.reason()), refusal.text());
            return;
        }
        // The handlers for operators check their signature again, and that it is used once.
        admission.admit(
                Objects.requireNonNull(rule).level() == Level.ADMIN_KEY ? request : caller.stamp(request),
                answering(request, rule, caller, proof, verdict));
    }

    private Demand demand(Command request, Rule rule) {
        return new Demand(AuditLog.nameOf(request), rule.level(), () -> accounts.rights(rule, request));
    }

    private UnaryOperator<Command> answering(
            Command request, Rule rule, Caller caller, @Nullable Credentials proof, Verdict verdict) {
        return answer -> {
            control.audit().served(ring, caller, request, rule, answer);
            if (!answer.body().hasRemaining() && request.code() != RequestCode.NOTIFICATION) {
                return answer;
            }
            verdict.answered(answer.body().remaining());
            // A step is committed by now, and a refusal would deny that.
            Refusal lapsed = rule.effect() == Rights.Effect.TRAFFIC && request.code() != RequestCode.COMMIT_STEP
                    ? authorizer.lapsed(caller, demand(request, rule), proof)
                    : null;
            return lapsed == null ? answer : Refusals.answer(request, lapsed);
        };
    }

    void closed(ClientEndpoint client) {
        sessions.closed(client);
    }

    /** A user was changed or deleted. Only starts things. */
    void changed(User before, Executor executor) {
        accounts.changed(before.name());
        if (control.enforcing()) {
            executor.execute(() -> sessions.review(before));
        }
    }
}
