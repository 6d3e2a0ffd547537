package io.ringmq.remoting.header;

import io.ringmq.remoting.protocol.Command;

/** Header fields of RingMQ's own, by which the SDK reads in its zone. Other clients and brokers neither send nor read them. */
public final class ZoneFields {
    /** Of the name of a zone in which consumers read. */
    public static final int MAX_NAME_CHARS = 255;

    private static final String CLIENT_ZONE = "clientZone";
    private static final String BY_ZONE = "suggestedByZone";

    private ZoneFields() {}

    /**
     * The name of a zone.
     *
     * @throws IllegalArgumentException if it is none, and why
     */
    public static String requireName(String zone) {
        if (!isName(zone)) {
            throw new IllegalArgumentException("the name of a zone has 1 to " + MAX_NAME_CHARS
                    + " printable characters, and no space at its ends");
        }
        return zone;
    }

    /** Whether consumers can read in a zone of this name. */
    public static boolean isName(String zone) {
        return !zone.isEmpty()
                && zone.length() <= MAX_NAME_CHARS
                && zone.equals(zone.strip())
                && zone.chars().noneMatch(Character::isISOControl);
    }

    /** The same pull from a client that says where it is. */
    public static Command from(String zone, Command pull) {
        return pull.withField(CLIENT_ZONE, zone);
    }

    /** The zone that a pull names; empty if it names none. */
    public static String clientZone(Command pull) {
        return pull.fields().getOrDefault(CLIENT_ZONE, "");
    }

    /** The same answer to a pull, for a client whose zone is known. */
    public static Command suggestedByZone(Command answer) {
        return answer.withField(BY_ZONE, "true");
    }

    /** Whether the broker has chosen the suggested replica with the client's zone in mind. */
    public static boolean isSuggestedByZone(Command answer) {
        return answer.fields().containsKey(BY_ZONE);
    }
}
