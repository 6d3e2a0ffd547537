package io.ringmq.namesrv.handler;

import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandCodec;
import io.ringmq.remoting.protocol.RequestCode;
import io.ringmq.remoting.protocol.ResponseCode;
import io.ringmq.remoting.transport.Connection;
import io.ringmq.remoting.transport.Gate;
import io.ringmq.remoting.transport.Gate.Limit;
import io.ringmq.remoting.transport.Gate.Limits;
import io.ringmq.server.access.AccessQuestion;
import io.ringmq.server.access.AuditLog;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.DeniedException;
import io.ringmq.server.access.DeniedException.Reason;
import io.ringmq.server.access.Rights;
import io.ringmq.server.access.Rights.Level;
import io.ringmq.server.access.Rights.Rule;
import io.ringmq.server.access.UsedSignatures;
import io.ringmq.server.admin.AdminKey;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Access control of a nameserver. It knows brokers and operators by the admin key. It knows no users: about their requests it
 * asks a broker, over the connection that the broker has registered by. Thread-safe.
 */
public final class NameserverGate implements Gate {
    private static final String SERVER = "nameserver";
    private static final String FOR_APACHE =
            "; a broker of Apache RocketMQ cannot use the admin key, so keep it on Apache's nameservers";
    private static final long QUESTION_TIMEOUT_MS = 900;
    private static final int BROKERS_ASKED = 3;

    /** With the next two, bounds the load that strangers can put on brokers. */
    private static final int MAX_OPEN_QUESTIONS = 64;

    private static final int MAX_QUESTION_BYTES = 64 << 10;
    private static final int MAX_QUESTION_FIELDS = 32;

    /** Clients stay anonymous here. The bytes suffice for the largest registration. */
    private static final Limits LIMITS = new Limits(10_000, Integer.MAX_VALUE, 32 << 20, 0);

    private final AdminKey key;
    private final boolean enforcing;
    private final AuditLog audit;
    private final Clock clock;
    private final UsedSignatures signatures = new UsedSignatures();
    private final Semaphore questions = new Semaphore(MAX_OPEN_QUESTIONS);

    /** In the order of their latest registration. */
    private final Set<Connection> brokers = new LinkedHashSet<>();

    /** @param enforcing false to serve denied requests */
    public NameserverGate(AdminKey key, boolean enforcing, AuditLog audit, Clock clock) {
        this.key = key;
        this.enforcing = enforcing;
        this.audit = audit;
        this.clock = clock;
    }

    @Override
    public @Nullable Limits limits() {
        return enforcing ? LIMITS : null;
    }

    @Override
    public void exceeded(Limit limit, InetAddress client) {
        audit.closed(SERVER, client, limit);
    }

    @Override
    public void check(Command request, Admission admission) {
        Caller stranger = new Caller(
                Caller.NOBODY, admission.connection().remote().getAddress().getHostAddress(), null);
        try {
            new Check(request, Rights.NAMESERVER.of(request.code()), admission, stranger).run();
        } catch (DeniedException e) {
            audit.denied(SERVER, stranger, AuditLog.nameOf(request), e, true);
            admission.refuse(e.reason().responseCode(), e.remark());
        }
    }

    private synchronized void registered(Connection broker) {
        brokers.removeIf(known -> !known.isOpen() || known.equals(broker));
        brokers.add(broker);
    }

    private synchronized Iterator<Connection> latestBrokers() {
        List<Connection> latest = new ArrayList<>(brokers);
        Collections.reverse(latest);
        return latest.stream().filter(Connection::isOpen).limit(BROKERS_ASKED).iterator();
    }

    /** The check of one request; its steps follow each other. */
    private final class Check {
        private final Command request;
        private final Rule rule;
        private final Admission admission;
        private Caller caller;

        Check(Command request, Rule rule, Admission admission, Caller caller) {
            this.request = request;
            this.rule = rule;
            this.admission = admission;
            this.caller = caller;
        }

        void run() {
            try {
                if (rule.level() == Level.ANYBODY || isOfKeyHolder()) {
                    admit();
                } else {
                    askBrokers();
                }
            } catch (DeniedException e) {
                deny(e);
            }
        }

        private boolean isOfKeyHolder() throws DeniedException {
            if (rule.level() != Level.ADMIN_KEY && !AdminKey.isClaimedBy(request)) {
                return false;
            }
            caller = Caller.ofAdminKey(request, caller.address(), key, clock.millis(), signatures::use);
            admission.authenticated();
            if (request.code() == RequestCode.REGISTER_BROKER) {
                registered(admission.connection());
            }
            return caller.user() == null;
        }

        private void askBrokers() throws DeniedException {
            if (Credentials.claimedBy(request) == null) {
                throw DeniedException.unsigned();
            }
            if (CommandCodec.estimatedHeadBytes(request) + request.body().remaining() > MAX_QUESTION_BYTES
                    || request.fields().size() > MAX_QUESTION_FIELDS) {
                refuseIfEnforcing(
                        ResponseCode.INVALID_PARAMETER,
                        "a user's request to a nameserver has at most " + MAX_QUESTION_BYTES + " bytes and "
                                + MAX_QUESTION_FIELDS + " fields");
            } else if (questions.tryAcquire()) {
                ask(latestBrokers());
            } else {
                refuseIfEnforcing(ResponseCode.SYSTEM_BUSY, "too many requests wait for their check; ask again");
            }
        }

        private void ask(Iterator<Connection> remaining) {
            if (!remaining.hasNext()) {
                questions.release();
                refuseIfEnforcing(
                        ResponseCode.SERVICE_NOT_AVAILABLE,
                        "only brokers know the users, and none with access control answers now; ask again");
                return;
            }
            remaining
                    .next()
                    .invoke(new AccessQuestion(request, caller.address()).toCommand(), QUESTION_TIMEOUT_MS)
                    .whenComplete((answer, failure) -> {
                        if (answer != null
                                && (answer.code() == ResponseCode.SUCCESS
                                        || answer.code() == ResponseCode.NO_PERMISSION)) {
                            questions.release();
                            decided(answer);
                        } else {
                            ask(remaining);
                        }
                    });
        }

        private void decided(Command answer) {
            DeniedException denied = answer.code() == ResponseCode.SUCCESS ? null : AccessQuestion.denial(answer);
            if (denied == null || denied.reason() != Reason.BAD_CREDENTIALS) {
                caller = new Caller(Credentials.claimedBy(request), caller.address(), caller.node());
            }
            if (denied == null) {
                admit();
            } else {
                deny(denied);
            }
        }

        private void admit() {
            admission.admit(request, answer -> {
                audit.served(SERVER, caller, request, rule, answer);
                return answer;
            });
        }

        private void deny(DeniedException denied) {
            audit.denied(SERVER, caller, AuditLog.nameOf(request), denied, enforcing);
            boolean isForeign = request.code() == RequestCode.REGISTER_BROKER && !AdminKey.isClaimedBy(request);
            refuseIfEnforcing(denied.reason().responseCode(), denied.remark() + (isForeign ? FOR_APACHE : ""));
        }

        private void refuseIfEnforcing(int responseCode, String remark) {
            if (enforcing) {
                admission.refuse(responseCode, remark);
            } else {
                admit();
            }
        }
    }
}
