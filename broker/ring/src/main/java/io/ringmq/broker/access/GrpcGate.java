package io.ringmq.broker.access;

import io.ringmq.broker.access.Authorizer.Requirements;
import io.ringmq.broker.access.Authorizer.Verdict;
import io.ringmq.broker.call.ClientEndpoint;
import io.ringmq.broker.call.Refusal;
import io.ringmq.remoting.access.Access.Level;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.transport.ConnectionGate;
import io.ringmq.remoting.transport.Gate;
import io.ringmq.server.access.Caller;
import io.ringmq.server.access.DeniedException;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A ring's gate for gRPC calls. It checks the signature, and leaves quotas and rights to the {@link Authorizer}.
 * Clients sign only a timestamp, mostly in local time, so a signature stays valid for about a day. Thread-safe.
 */
public final class GrpcGate {
    private static final Pattern USER = Pattern.compile("Credential=([^/, ]+)");

    private final UserAuthenticator accounts;
    private final UserSessions sessions;
    private final Authorizer authorizer;

    /** The {@code authorization} and {@code x-mq-date-time} entries of a call's metadata. A missing entry is empty. */
    public record Signature(String authorization, String dateTime) {
        private static final Signature EXPIRED = new Signature("expired", "");

        /** This covers the time zone that is twelve hours behind UTC, and a wrong clock. */
        private static final Duration MAX_AGE = Duration.ofDays(1);

        /** An earlier year belongs to another calendar, which some clients take from their locale. */
        private static final Pattern HOUR = Pattern.compile("(20[2-9]\\d)-?(\\d\\d)-?(\\d\\d)T(\\d\\d)");

        /**
         * Returns this signature, or one that gates refuse if it is too old. Call this when a call begins, because a stream
         * is signed only once. A time in an unknown format does not expire; only the secret's holder can choose it.
         */
        public Signature unlessExpired(Clock clock) {
            Matcher time = HOUR.matcher(dateTime);
            if (!time.lookingAt()) {
                return this;
            }
            String signed = time.group(1) + "-" + time.group(2) + "-" + time.group(3) + "T" + time.group(4) + ":59:59Z";
            return signed.compareTo(Instant.ofEpochMilli(clock.millis())
                                    .minus(MAX_AGE)
                                    .toString())
                            < 0
                    ? EXPIRED
                    : this;
        }

        /** Hides the signature, because anyone who has it can act as its user. */
        @Override
        public String toString() {
            return "a signature";
        }
    }

    /**
     * The decision on a call.
     *
     * @param proof the secret that signed the call, or null if the call is not authenticated
     */
    public record Admission(Caller caller, @Nullable Credentials proof, Verdict verdict) {}

    GrpcGate(UserAuthenticator accounts, UserSessions sessions, Authorizer authorizer) {
        this.accounts = accounts;
        this.sessions = sessions;
        this.authorizer = authorizer;
    }

    /** Returns the connection limits of the gRPC port, which belongs to no ring. */
    public static ConnectionGate ofPort(AccessControl control) {
        return new ConnectionGate() {
            @Override
            public Gate.@Nullable Limits limits() {
                return RingGate.limitsOf(control);
            }

            @Override
            public void exceeded(Gate.Limit limit, InetAddress client) {
                control.audit().closed("grpc", client, limit);
            }
        };
    }

    /** Returns whether this replica's users are current, without which it admits nobody. */
    public boolean isCaughtUp() {
        return authorizer.isCaughtUp();
    }

    /** Decides on a call, and audits a refusal. The ring must be notified when the client disconnects. */
    public Admission admit(ClientEndpoint client, Signature signature, Requirements requirements, int requestBytes) {
        boolean wasCaughtUp = authorizer.isCaughtUp();
        String peer = client.address().getAddress().getHostAddress();
        Caller caller = new Caller(Caller.ANONYMOUS, peer, null);
        Credentials proof = null;
        try {
            UserSessions.Session session = sessions.of(client);
            Credentials signer = signer(signature, client, session);
            caller = new Caller(signer.accessKey(), peer, null);
            var _ = accounts.requireEnabled(caller);
            proof = signer;
            if (session == null || !session.proof().equals(proof)) {
                sessions.onSignedRequest(client, caller, proof);
            }
            Refusal outdated = authorizer.unlessCaughtUp(caller, requirements.level(), wasCaughtUp);
            return new Admission(
                    caller,
                    proof,
                    outdated == null
                            ? authorizer.authorize(caller, requirements, requestBytes)
                            : new Verdict(outdated, null));
        } catch (DeniedException denied) {
            Matcher user = USER.matcher(signature.authorization);
            authorizer.noteFailedLogin(denied, user.find() ? user.group(1) : null, peer, "");
            Refusal refusal = authorizer.auditDenial(caller, requirements.action(), Level.USER, denied);
            return new Admission(caller, proof, new Verdict(refusal, null));
        }
    }

    private Credentials signer(Signature signature, ClientEndpoint client, UserSessions.@Nullable Session session)
            throws DeniedException {
        if (signature.equals(Signature.EXPIRED)) {
            throw new DeniedException(
                    DeniedException.Reason.NO_SIGNATURE,
                    "this call was signed more than a day ago; check the clocks of the client and of this node");
        }
        Matcher user = USER.matcher(signature.authorization);
        if (!user.find()) {
            throw DeniedException.unsigned();
        }
        return accounts.verifyClient(
                user.group(1),
                secret -> secret.signedGrpc(signature.authorization, signature.dateTime),
                client,
                session,
                authorizer::isCaughtUp);
    }

    /** See {@link Authorizer#recheck(Caller, Demand, Credentials)}. */
    public @Nullable Refusal recheck(Admission admission, Requirements requirements) {
        return authorizer.recheck(admission.caller, requirements, admission.proof);
    }
}
