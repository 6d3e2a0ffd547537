package io.ringmq.server.registration;

import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.HeaderReader;
import io.ringmq.remoting.protocol.HeaderWriter;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * RingMQ-specific header fields of REGISTER_BROKER and its response. Apache's nameservers neither
 * read nor send them.
 */
public final class RegistrationFields {
    /** The prefix of the remark in a response with code 0 whose registration changed nothing. */
    public static final String NOT_REGISTERED = "not registered";

    private static final String SERIAL = "topicsSerial";
    private static final String FOLLOWS = "topicsFollow";
    private static final String AFTER = "topicsAfter";
    private static final String UP_TO = "topicsUpTo";
    private static final String REMOVED = "topicsRemoved";
    private static final String TAKEN = "topicsTaken";
    private static final String HIGHEST_TERM = "highestTerm";
    private static final String SUPERSEDES = "supersedesTerm";
    private static final String NODE = "raftAddress";
    private static final String SAME_ADDRESS = "sameAddressAs";
    private static final String RING_ADDRESS = "ringAddress";
    private static final String EXTERNAL_ADDRESS = "externalAddress";
    private static final String EXTERNAL_RING_ADDRESS = "externalRingAddress";
    private static final String SAME_EXTERNAL_ADDRESS = "sameExternalAddressAs";
    private static final String SILENT_FOLLOWERS = "silentFollowers";
    private static final int MAX_SILENT_FOLLOWERS = 8;
    private static final String SEPARATOR = "\n";

    private RegistrationFields() {}

    /**
     * The part of a leader's topics that a registration carries: either a page of them in name order, or changes.
     *
     * @param serial the number of this registration, from 1; 0 from a broker that does not support parts
     * @param follows the serial of the registration that this one builds on; 0 for a first page
     * @param after the name after which the page begins; null to begin with the first topic
     * @param upTo the last name that the page covers; null to end with the last topic
     * @param removed null for a page. Otherwise the registration has the new and changed topics, and this lists the
     *     deleted ones
     */
    public record TopicPart(
            long serial,
            long follows,
            @Nullable String after,
            @Nullable String upTo,
            @Nullable List<String> removed) {
        /** The part with all topics, which every nameserver understands. */
        public static final TopicPart ALL_TOPICS = new TopicPart(0, 0, null, null, null);

        public static TopicPart of(Command registration) {
            HeaderReader in = new HeaderReader(registration);
            String removed = in.optional(REMOVED);
            return new TopicPart(
                    in.number(SERIAL, 0),
                    in.number(FOLLOWS, 0),
                    in.optional(AFTER),
                    in.optional(UP_TO),
                    removed == null ? null : removed.lines().skip(1).toList());
        }

        /** Returns the registration with these fields added. */
        public Command into(Command registration) {
            // The leading count keeps the field non-empty, because the binary header drops empty fields.
            String names = removed == null ? null : removed.size() + SEPARATOR + String.join(SEPARATOR, removed);
            Map<String, String> fields = new HeaderWriter()
                    .put(SERIAL, serial)
                    .put(FOLLOWS, follows)
                    .putOptional(AFTER, after)
                    .putOptional(UP_TO, upTo)
                    .putOptional(REMOVED, names)
                    .fields();
            return registration.replacingFields(name -> false, fields);
        }
    }

    /**
     * The addresses of a replica for clients that come by an external port.
     *
     * @param address the replica's {@code host:port}; empty if it has only one address
     * @param ringAddress a {@code host:port} that reaches any replica of the ring; empty if there is none
     */
    public record ExternalAddresses(String address, String ringAddress) {
        public static final ExternalAddresses NONE = new ExternalAddresses("", "");

        public static ExternalAddresses of(Command registration) {
            return new ExternalAddresses(
                    registration.fields().getOrDefault(EXTERNAL_ADDRESS, ""),
                    registration.fields().getOrDefault(EXTERNAL_RING_ADDRESS, ""));
        }

        /** Returns the registration with these addresses added. */
        public Command into(Command registration) {
            Command named = address.isEmpty() ? registration : registration.withField(EXTERNAL_ADDRESS, address);
            return ringAddress.isEmpty() ? named : named.withField(EXTERNAL_RING_ADDRESS, ringAddress);
        }
    }

    /**
     * The result of registering a part, from a nameserver that supports parts. The nameserver also reports it in its
     * responses to QUERY_DATA_VERSION.
     */
    public enum Acceptance {
        /** The nameserver has all topics that were sent. */
        ALL,
        /** The nameserver lacks the registration that the part builds on, and needs the first page. */
        NONE,
        /** The nameserver has omitted new topics since the first page for lack of capacity, as the remark explains. */
        SOME;

        /** Returns the result in a response, or null if the nameserver does not support parts. */
        public static @Nullable Acceptance of(Command response) {
            String value = response.fields().get(TAKEN);
            if (value == null) {
                return null;
            }
            return value.equals(ALL.name()) ? ALL : value.equals(SOME.name()) ? SOME : NONE;
        }

        public Command into(Command response) {
            return response.withField(TAKEN, name());
        }
    }

    /** Marks the response to a claim of leadership that is refused because a leader of this term was known. */
    public static Command outdatedBy(Command response, long term) {
        return response.withField(HIGHEST_TERM, Long.toString(term));
    }

    /** Returns the term that {@link #outdatedBy} added, if the response has one. */
    public static OptionalLong highestTerm(Command response) {
        Long term = new HeaderReader(response).optionalNumber(HIGHEST_TERM);
        return term == null ? OptionalLong.empty() : OptionalLong.of(term);
    }

    /**
     * Marks the registration of a leader that was notified of this higher term and that a majority of its ring has
     * confirmed since. The ring has therefore never had a leader of that term, so it was restored or emptied.
     */
    public static Command superseding(Command registration, long term) {
        return registration.withField(SUPERSEDES, Long.toString(term));
    }

    /** Returns the term that {@link #superseding} added, or 0 for any other registration. */
    public static long supersededTerm(Command registration) {
        return new HeaderReader(registration).number(SUPERSEDES, 0);
    }

    /** Adds the broker ids of the followers that do not respond to a leader to its registration. */
    public static Command withSilentFollowers(Command registration, Set<Long> brokerIds) {
        return brokerIds.isEmpty()
                ? registration
                : registration.withField(
                        SILENT_FOLLOWERS,
                        brokerIds.stream().sorted().map(String::valueOf).collect(Collectors.joining(SEPARATOR)));
    }

    /** Returns the ids that {@link #withSilentFollowers} added. */
    public static Set<Long> silentFollowers(Command registration) {
        return registration
                .fields()
                .getOrDefault(SILENT_FOLLOWERS, "")
                .lines()
                .limit(MAX_SILENT_FOLLOWERS)
                .filter(id -> id.matches("[0-9]{1,18}"))
                .map(Long::valueOf)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Adds the node's Raft address to a registration. */
    public static Command ofNode(Command registration, String raftAddress) {
        return registration.withField(NODE, raftAddress);
    }

    /** Returns the Raft address that {@link #ofNode} added, or an empty string if the broker sends none. */
    public static String node(Command registration) {
        return registration.fields().getOrDefault(NODE, "");
    }

    /**
     * Adds the ring's one address to a registration, or the address that routes contain to a response.
     *
     * @param address empty for none
     */
    public static Command withRingAddress(Command command, String address) {
        return address.isEmpty() ? command : command.withField(RING_ADDRESS, address);
    }

    /** Returns the address that {@link #withRingAddress} added, or an empty string. */
    public static String ringAddress(Command command) {
        return command.fields().getOrDefault(RING_ADDRESS, "");
    }

    /** Marks the response to a node whose client address is also registered by the node with this Raft address. */
    public static Command withSameAddress(Command response, String otherNode) {
        return response.withField(SAME_ADDRESS, otherNode);
    }

    /** Returns the other node that {@link #withSameAddress} added, or null. */
    public static @Nullable String sameAddress(Command response) {
        return response.fields().get(SAME_ADDRESS);
    }

    /** Marks the response to a replica whose external address is also registered by the replica at this address. */
    public static Command withSameExternalAddress(Command response, String otherReplica) {
        return response.withField(SAME_EXTERNAL_ADDRESS, otherReplica);
    }

    /** Returns the other replica that {@link #withSameExternalAddress} added, or null. */
    public static @Nullable String sameExternalAddress(Command response) {
        return response.fields().get(SAME_EXTERNAL_ADDRESS);
    }
}
