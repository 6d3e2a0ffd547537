package io.ringmq.client.admin;

import java.util.Objects;

/** The user, topic or consumer group to which a quota applies. */
public record QuotaOwner(Kind kind, String name) {
    /** The kinds of owner. */
    public enum Kind {
        USER,
        TOPIC,
        GROUP
    }

    public QuotaOwner {
        Objects.requireNonNull(kind, "the kind is null");
        Objects.requireNonNull(name, "the name is null");
    }

    public static QuotaOwner user(String name) {
        return new QuotaOwner(Kind.USER, name);
    }

    public static QuotaOwner topic(String name) {
        return new QuotaOwner(Kind.TOPIC, name);
    }

    public static QuotaOwner group(String name) {
        return new QuotaOwner(Kind.GROUP, name);
    }
}
