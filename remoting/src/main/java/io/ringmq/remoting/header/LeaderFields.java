package io.ringmq.remoting.header;

import io.netty.util.NetUtil;
import io.ringmq.remoting.header.NameserverHeaders.GetRouteInfoHeader;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.CommandException;
import io.ringmq.remoting.protocol.Language;
import io.ringmq.remoting.protocol.ResponseCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Header fields of RingMQ's own, by which a client that knows of leaders finds one. Stock clients neither send nor read
 * them.
 */
public final class LeaderFields {
    /**
     * The client address of the leader, {@code host:port}: in a response with code 14, and in a follower's answer to a pull that sends a
     * consumer with a zone to the leader.
     */
    public static final String ADDRESS = "leaderAddr";

    /**
     * Present in a response with code 14 when the leader itself does not take the write, for want of room or of a
     * queue: another node would not either.
     */
    public static final String WRITES_CLOSED = "writesClosed";

    /** What to do about a ring without a leader, for people. */
    public static final String MAJORITY_NEEDED = "a majority of its nodes must run and reach each other";

    /** How the remark of a response with code 14 begins that comes from a node because it does not lead. */
    public static final String NOT_LEADING = "this node does not lead the ring";

    private static final String REDIRECT = "redirect";
    private static final String RELAYED = "relayed";
    private static final String BORN_HOST = "bornHost";
    private static final String UNAWAITED = "unawaited";
    private static final String PLAIN_ROUTE = "plainRoute";

    /** What SDK 0.1 presents itself as. */
    private static final int FIRST_SDK_VERSION = 515;

    private static final String LENDS_LAST_QUEUE = "lendsLastQueue";

    private LeaderFields() {}

    /**
     * A registration of a replica that passes on every send and takes the one queue of its ring's {@linkplain
     * io.ringmq.remoting.message.BrokerNames#standby standby name} for the ring's last one.
     */
    public static Command lendingLastQueue(Command registration) {
        return registration.withField(LENDS_LAST_QUEUE, "true");
    }

    /** Whether a registration says so; those of release 0.1.0 do not. */
    public static boolean lendsLastQueue(Command registration) {
        return registration.fields().containsKey(LENDS_LAST_QUEUE);
    }

    /** The same request from a sender that follows {@link #ADDRESS}: no node is to pass it on in its place. */
    public static Command redirectable(Command request) {
        return request.withField(REDIRECT, "true");
    }

    /** Whether the sender wants to hear where the leader is, rather than have the request passed on. */
    public static boolean isRedirectable(Command request) {
        return request.fields().containsKey(REDIRECT);
    }

    /** The same request, passed on by a node of the ring on behalf of a client that could not know the leader. */
    public static Command relayed(Command request) {
        return request.withField(RELAYED, "true");
    }

    /** A commit of an offset that was one-way: the leader is to answer when it has taken it, not when it is replicated. */
    public static Command unawaited(Command request) {
        return request.withField(UNAWAITED, "true");
    }

    /** Whether a request is one-way, or {@link #unawaited}. */
    public static boolean isUnawaited(Command request) {
        return request.isOneway() || request.fields().containsKey(UNAWAITED);
    }

    /** A send as a node passes it on: {@link #redirectable}, {@link #relayed}, and with the {@code ip:port} of its producer. */
    public static Command relayedSend(Command request, String bornHost) {
        return request.replacingFields(name -> false, Map.of(REDIRECT, "true", RELAYED, "true", BORN_HOST, bornHost));
    }

    /** The producer of {@link #relayedSend}; null if the request names none. Looks no name up. */
    public static @Nullable InetSocketAddress bornHost(Command request) {
        String told = isRelayed(request) ? request.fields().get(BORN_HOST) : null;
        int colon = told == null ? -1 : told.lastIndexOf(':');
        if (told == null || colon < 0) {
            return null;
        }
        InetAddress host = NetUtil.createInetAddressFromIpAddressString(told.substring(0, colon));
        try {
            return host == null
                    ? null
                    : new InetSocketAddress(host, Integer.parseInt(told, colon + 1, told.length(), 10));
        } catch (IllegalArgumentException e) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "'" + BORN_HOST + "' has no port number", e);
        }
    }

    /** Whether a node of the ring passed the request on, so that it may be older than others of the same client. */
    public static boolean isRelayed(Command request) {
        return request.fields().containsKey(RELAYED);
    }

    /**
     * The same request for a route, or for the list of brokers, from a client that finds leaders by itself: it wants all queues under the ring's own
     * name, no standby name, and the replicas in place of a ring's one address. Nameservers that know neither ignore it.
     */
    public static Command plainRoute(Command request) {
        return request.withField(PLAIN_ROUTE, "true");
    }

    /** Whether the sender wants a list of brokers without standby names; programs of release 0.1 do not say so. */
    public static boolean wantsPlainBrokers(Command request) {
        boolean firstRelease = request.language() == Language.JAVA && request.version() == FIRST_SDK_VERSION;
        return firstRelease || request.fields().containsKey(PLAIN_ROUTE);
    }

    /**
     * Whether the sender wants a route without standby names. SDK 0.1 does not say so; it is told by the release that it
     * names together with a field that stock clients in Java never send.
     */
    public static boolean wantsPlainRoute(Command request) {
        boolean firstSdk = request.language() == Language.JAVA
                && request.version() == FIRST_SDK_VERSION
                && GetRouteInfoHeader.parse(request).acceptStandardJsonOnly();
        return firstSdk || request.fields().containsKey(PLAIN_ROUTE);
    }
}
