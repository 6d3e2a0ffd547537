package io.ringmq.remoting.protocol;

/** Implementation language of a peer. */
public enum Language {
    JAVA(0),
    CPP(1),
    DOTNET(2),
    PYTHON(3),
    DELPHI(4),
    ERLANG(5),
    RUBY(6),
    OTHER(7),
    HTTP(8),
    GO(9),
    PHP(10),
    OMS(11),
    RUST(12),
    NODE_JS(13);

    private static final int V4_9_5 = 403;
    private static final int V5_0_0 = 413;
    private static final int V5_1_0 = 433;

    private static final Language[] ALL = values();

    private final int number;

    Language(int number) {
        this.number = number;
    }

    /** Returns the language with this number, or {@link #OTHER} if the number is unknown. */
    public static Language ofNumber(int number) {
        return number >= 0 && number < ALL.length ? ALL[number] : OTHER;
    }

    /** Returns the language with this name, or {@link #OTHER} if the name is unknown. */
    public static Language ofName(String name) {
        for (Language language : ALL) {
            if (language.name().equals(name)) {
                return language;
            }
        }
        return OTHER;
    }

    /**
     * Returns whether a client includes the broker name in its requests. Only such a client gets standby and watch names, because a ring could not
     * tell their queues from its own.
     *
     * @param version the ordinal of the client's release
     */
    public boolean namesBroker(int version) {
        return this == JAVA && (version >= V5_1_0 || (version >= V4_9_5 && version < V5_0_0));
    }

    /** Returns the language's number in a binary header, which equals its ordinal. */
    public int number() {
        return number;
    }
}
