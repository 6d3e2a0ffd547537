package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges the deletions of one ring: docs/retention.md. A message that somebody needs goes only on an operator's word, or with an
 * expired group on nearly full disks, and the ring records that loss.
 */
public final class LossModel implements Model {
    /** What a message is to a group, or to whoever else it is kept for. */
    public enum Need {
        FINISHED,
        /** It stays for {@code fileReservedTime}, and nobody loses it after that. */
        RECENT,
        /** An expired group has not finished it. */
        EXPIRED,
        UNFINISHED;

        public boolean isLostByDeletion() {
            return compareTo(EXPIRED) >= 0;
        }
    }

    /** A reason for a loss, by the name that rings record. */
    public enum Cause {
        RETENTION,
        DEFAULT_RETENTION,
        SIZE_LIMIT,
        PURGE,
        LITE_EXPIRATION,
        DISK_FULL,
        BEFORE_UPGRADE
    }

    /** Why a message that nobody needs may go, in ascending order. */
    public enum Release {
        NONE,
        /** A disk or the topic's size limit may have lacked room. */
        ROOM,
        /** It is older than {@code fileReservedTime}, or beyond {@code maxLogBytes}. */
        AGE
    }

    /**
     * A deleted message.
     *
     * @param causes those that were really present for it
     */
    public record Message(String name, Map<String, Need> needs, Set<Cause> causes, Release release) {}

    /** What a ring has added to its losses. */
    public record Recorded(String group, Cause cause, long messages) {}

    private final List<String> violations = new ArrayList<>();

    /** Judges messages that go below feature level 6, where nothing is recorded. */
    public void deleted(List<Message> messages) {
        for (Message message : messages) {
            if (message.causes.stream().allMatch(Cause.DISK_FULL::equals)) {
                message.needs.forEach((group, need) -> {
                    if (!mayGo(message, need)) {
                        violations.add(message.name + " was deleted, although it is " + need + " for " + group);
                    }
                });
                if (message.release == Release.NONE) {
                    violations.add(message.name + " was deleted before its time, although there was room");
                }
            }
        }
    }

    private static boolean mayGo(Message message, Need need) {
        return switch (need) {
            case FINISHED -> true;
            case RECENT -> message.release == Release.AGE;
            case EXPIRED -> message.causes.contains(Cause.DISK_FULL);
            case UNFINISHED -> false;
        };
    }

    /** Judges the messages that one entry has deleted from a topic, and the losses that it has recorded there. */
    public void deleted(List<Message> messages, List<Recorded> recorded) {
        deleted(messages);
        Map<String, Long> unrecorded = new TreeMap<>();
        messages.forEach(message -> message.needs.forEach(
                (group, need) -> unrecorded.merge(group, need.isLostByDeletion() ? 1L : 0L, Long::sum)));
        for (Recorded loss : recorded) {
            unrecorded.merge(loss.group, -loss.messages, Long::sum);
            if (messages.stream().noneMatch(message -> message.causes.contains(loss.cause))) {
                violations.add(loss + " has a cause that was not present, for "
                        + messages.stream().limit(1).toList());
            }
        }
        unrecorded.forEach((group, count) -> {
            if (count > 0) {
                Optional<Message> first = messages.stream()
                        .filter(message ->
                                message.needs.getOrDefault(group, Need.FINISHED).isLostByDeletion())
                        .findFirst();
                violations.add(
                        group + " has lost " + count + " more than " + recorded + ", such as " + first.orElseThrow());
            }
        });
    }

    @Override
    public Optional<String> violation() {
        return violations.stream().findFirst();
    }

    @Override
    public Optional<String> pending() {
        return Optional.empty();
    }
}
