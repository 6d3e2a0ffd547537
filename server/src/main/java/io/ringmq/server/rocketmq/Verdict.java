package io.ringmq.server.rocketmq;

import java.util.Locale;

/** What becomes of a line of a broker.conf. */
public enum Verdict {
    /** The new file has its counterpart. */
    TAKEN,
    /** Applications notice nothing without it. */
    NOT_NEEDED,
    /** A ring behaves otherwise, or no line in its file says the same. */
    NOT_POSSIBLE,
    /** The line is not what its author meant, or RocketMQ has read it otherwise. */
    UNCLEAR;

    /** In lower case, with spaces. */
    public String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
