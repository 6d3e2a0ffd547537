package io.ringmq.client.table;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Watch} tells. A map that is cleared at BEGIN and follows each PUT and DELETE is the table at READY, and after each
 * later event. Immutable.
 */
public final class WatchEvent {
    private final Kind kind;
    private final long version;
    private final @Nullable Entry entry;
    private final String reason;

    /** The kinds of events. */
    public enum Kind {
        /** Forget all keys: an image follows. It is the first event, and comes again if changes can not be told without a gap. */
        BEGIN,
        /** A key has a value. */
        PUT,
        /** A key was deleted, or has expired. It may have been absent before. */
        DELETE,
        /** The image is complete. From here on every change follows, in the order of the versions. */
        READY
    }

    private WatchEvent(Kind kind, long version, @Nullable Entry entry, String reason) {
        this.kind = kind;
        this.version = version;
        this.entry = entry;
        this.reason = reason;
    }

    static WatchEvent begin(String reason) {
        return new WatchEvent(Kind.BEGIN, 0, null, reason);
    }

    static WatchEvent ready(long revision) {
        return new WatchEvent(Kind.READY, revision, null, "");
    }

    static WatchEvent change(boolean deleted, Entry entry) {
        return new WatchEvent(deleted ? Kind.DELETE : Kind.PUT, entry.version(), entry, "");
    }

    public Kind kind() {
        return kind;
    }

    /**
     * Key and value of a PUT, or the key of a DELETE with an empty value.
     *
     * @throws IllegalStateException for the other kinds
     */
    public Entry entry() {
        if (entry == null) {
            throw new IllegalStateException(kind + " is about no key; ask for the kind of an event first");
        }
        return entry;
    }

    /** The version of a PUT or DELETE; of READY, that of the table's latest change in the image; 0 for BEGIN. */
    public long version() {
        return version;
    }

    /** Why the watch begins again, for people; empty for the first BEGIN and for the other kinds. */
    public String reason() {
        return reason;
    }

    @Override
    public String toString() {
        String name = kind.name().toLowerCase(Locale.ROOT);
        if (kind == Kind.BEGIN) {
            return reason.isEmpty() ? name : name + " again: " + reason;
        }
        return name + " " + (entry == null ? "at version " + version : entry);
    }
}
