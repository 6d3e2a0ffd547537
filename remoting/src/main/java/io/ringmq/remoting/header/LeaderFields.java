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
 * RingMQ-specific header fields with which a leader-aware client finds the leader. Stock clients neither send nor read
 * them.
 */
public final class LeaderFields {
    /**
     * The field with the leader's client address, {@code host:port}. It appears in responses with code 14, and in a
     * follower's pull response that redirects a zone-aware consumer to the leader.
     */
    public static final String ADDRESS = "leaderAddr";

    /**
     * The field that marks a response with code 14 in which the leader itself refuses the write, for lack of space or
     * of a queue, or during a pause. Any other node would refuse it too.
     */
    public static final String WRITES_CLOSED = "writesClosed";

    /** In a refusal, says that the sender is over a quota, so that a node does not take it for a change of the leader. */
    public static final String OVER_QUOTA = "overQuota";

    /** In a successful response, says that a quota has delayed it. */
    public static final String THROTTLED = "throttled";

    /** The advice to operators about a ring without a leader. */
    public static final String MAJORITY_NEEDED = "a majority of its nodes must run and reach each other";

    /** The prefix of the remark with which a node that is not the leader responds with code 14. */
    public static final String NOT_LEADING = "this node does not lead the ring";

    /** In a forwarded send, the {@code ip:port} of its producer. */
    public static final String BORN_HOST = "bornHost";

    private static final String REDIRECT = "redirect";
    private static final String RELAYED = "relayed";
    private static final String UNAWAITED = "unawaited";
    private static final String PLAIN_ROUTE = "plainRoute";
    private static final String WATCH_QUEUES = "watchQueues";
    private static final String STORED_IDS = "storedIds";

    private static final String LENDS_LAST_QUEUE = "lendsLastQueue";

    /**
     * The field in which a replica whose users may be outdated tells the leader by which secrets it has checked a send. No node
     * stores a send that still has it.
     */
    public static final String CHECKED_SECRETS = "checkedSecrets";

    private LeaderFields() {}

    /**
     * Marks the registration of a replica that forwards every send and maps the single queue of its ring's {@linkplain
     * io.ringmq.remoting.message.BrokerNames#standby standby name} to the ring's last queue. Only nameservers of release 0.4.0
     * read the mark.
     */
    public static Command lendingLastQueue(Command registration) {
        return registration.withField(LENDS_LAST_QUEUE, "true");
    }

    /** Marks a request whose sender follows {@link #ADDRESS} itself, so that no node forwards it. */
    public static Command redirectable(Command request) {
        return request.withField(REDIRECT, "true");
    }

    /** Returns whether the sender expects a redirect to the leader instead of having the request forwarded. */
    public static boolean isRedirectable(Command request) {
        return request.fields().containsKey(REDIRECT);
    }

    /** Marks a request whose sender never connects to the address in an offset message id. */
    public static Command withStoredIds(Command request) {
        return request.withField(STORED_IDS, "true");
    }

    /** Returns whether the sender expects offset message ids as they are stored, even at an external port. */
    public static boolean requestsStoredIds(Command request) {
        return isRedirectable(request) || request.fields().containsKey(STORED_IDS);
    }

    /** Marks a request that a node of the ring forwards on behalf of a client that could not know the leader. */
    public static Command markRelayed(Command request) {
        return request.withField(RELAYED, "true");
    }

    /** Returns a request without the mark of {@link #markRelayed}. */
    public static Command unmarkRelayed(Command request) {
        return isRelayed(request) ? request.replacingFields(RELAYED::equals, Map.of()) : request;
    }

    /**
     * Marks an offset commit that was originally one-way. The leader responds once it has accepted the commit, without
     * waiting for replication.
     */
    public static Command markOneway(Command request) {
        return request.withField(UNAWAITED, "true");
    }

    /** Returns whether a request is one-way or marked by {@link #markOneway}. */
    public static boolean isUnawaited(Command request) {
        return request.isOneway() || request.fields().containsKey(UNAWAITED);
    }

    /**
     * Returns a send as a node forwards it: {@link #redirectable}, {@link #markRelayed}, and with its producer's {@code
     * ip:port}.
     */
    public static Command relayedSend(Command request, String bornHost) {
        return request.replacingFields(name -> false, Map.of(REDIRECT, "true", RELAYED, "true", BORN_HOST, bornHost));
    }

    /**
     * Returns the producer's address that {@link #relayedSend} added, or null if the request has none. Performs no DNS
     * lookup.
     */
    public static @Nullable InetSocketAddress bornHost(Command request) {
        String hostAndPort = isRelayed(request) ? request.fields().get(BORN_HOST) : null;
        int colon = hostAndPort == null ? -1 : hostAndPort.lastIndexOf(':');
        if (hostAndPort == null || colon < 0) {
            return null;
        }
        InetAddress host = NetUtil.createInetAddressFromIpAddressString(hostAndPort.substring(0, colon));
        try {
            return host == null
                    ? null
                    : new InetSocketAddress(host, Integer.parseInt(hostAndPort, colon + 1, hostAndPort.length(), 10));
        } catch (IllegalArgumentException e) {
            throw new CommandException(ResponseCode.INVALID_PARAMETER, "'" + BORN_HOST + "' has no port number", e);
        }
    }

    /**
     * Returns whether a node of the ring forwarded the request, in which case newer requests of the same client may
     * have overtaken it.
     */
    public static boolean isRelayed(Command request) {
        return request.fields().containsKey(RELAYED);
    }

    /**
     * Marks a request for a route or a broker list as coming from a client that finds leaders itself. Such a client
     * gets all queues under the ring's own name, no standby name, and the replicas instead of a ring's one address.
     * Nameservers without these features ignore the mark.
     */
    public static Command plainRoute(Command request) {
        return request.withField(PLAIN_ROUTE, "true");
    }

    /**
     * Returns whether the sender expects a broker list without standby names. Not all of RingMQ's programs send the
     * mark, so they are also recognized by their version.
     */
    public static boolean requestsPlainBrokers(Command request) {
        return hasOwnVersion(request) || request.fields().containsKey(PLAIN_ROUTE);
    }

    /**
     * Returns whether the sender expects a route without standby names. A node that assigns queues sends no mark, and is recognized by its
     * version together with a field that stock Java clients never send.
     */
    public static boolean requestsPlainRoute(Command request) {
        boolean isNode =
                hasOwnVersion(request) && GetRouteInfoHeader.parse(request).acceptStandardJsonOnly();
        return isNode || request.fields().containsKey(PLAIN_ROUTE);
    }

    /** Marks the request of a node that assigns a topic's queues, and wants the watch queues among them. */
    public static Command withWatchQueues(Command request) {
        return request.withField(WATCH_QUEUES, "true");
    }

    /** Returns whether a request has the mark of {@link #withWatchQueues}. */
    public static boolean requestsWatchQueues(Command request) {
        return request.fields().containsKey(WATCH_QUEUES);
    }

    private static boolean hasOwnVersion(Command request) {
        return request.language() == Language.JAVA && request.version() == Command.VERSION;
    }

    /** Removes {@link #CHECKED_SECRETS} from a send that a replica with current users has admitted. */
    public static Command unmarkUnchecked(Command request) {
        return request.fields().containsKey(CHECKED_SECRETS)
                ? request.replacingFields(CHECKED_SECRETS::equals, Map.of())
                : request;
    }
}
