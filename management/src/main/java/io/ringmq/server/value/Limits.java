package io.ringmq.server.value;

import io.ringmq.remoting.cluster.BacklogRisk;
import io.ringmq.remoting.cluster.QuotaRules;
import io.ringmq.remoting.message.TopicRetention;
import io.ringmq.remoting.message.TopicSizeLimit;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Parses the limits that both the command line and the console set. */
public final class Limits {
    private static final String LOG_HOURS = "fileReservedTime";
    private static final String LOG_BYTES = "maxLogBytes";
    private static final String DEFAULT_RETENTION = "defaultTopicRetention";
    private static final String NONE = "none";
    private static final long MAX_SIZE_LIMIT = 1L << 50;

    private Limits() {}

    /** Returns whether the text is a word for the absence of a limit. */
    public static boolean isUnlimited(String typed) {
        return TypedText.normalize(typed).matches("(?i)unlimited|infinite");
    }

    /** Parses a limit of a quota, which is a rate per second or {@link QuotaRules#UNLIMITED}. */
    public static long quota(String typed, boolean ofBytes) {
        if (isUnlimited(typed)) {
            return QuotaRules.UNLIMITED;
        }
        long limit;
        try {
            // As a rate, 10Mb may mean bits just as 10Mb/s does.
            limit = ofBytes
                    ? Rates.bytesPerSecond(typed.replaceFirst("([KMGT]i?b)\\s*$", "$1/s"))
                    : Rates.messagesPerSecond(typed);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + "; 'unlimited' lifts the limit", e);
        }
        QuotaRules.requireLimit(limit);
        return limit;
    }

    /** Parses the retention of a topic. The result is empty for {@code default}, the retention of the ring. */
    public static Optional<Duration> retention(String typed) {
        String text = TypedText.normalize(typed);
        return text.equalsIgnoreCase("default") ? Optional.empty() : Optional.of(period(text, "default"));
    }

    private static Duration period(String text, String otherWord) {
        Duration period = Durations.parse(text);
        if (period.toSeconds() < 1 || period.toMillis() > TopicRetention.MAX_MS) {
            throw TypedText.invalid(
                    text, "is out of range; a retention is from 1s to 36500d, forever, or " + otherWord);
        }
        return period;
    }

    /** Parses the size limit of a topic. The result is empty for {@code none}. */
    public static Optional<Long> sizeLimit(String typed) {
        String text = TypedText.normalize(typed);
        if (text.equalsIgnoreCase(NONE) || isUnlimited(text)) {
            return Optional.empty();
        }
        long bytes = ByteSize.parse(text);
        if (bytes < TopicSizeLimit.MIN_BYTES || bytes > MAX_SIZE_LIMIT) {
            throw TypedText.invalid(text, "is out of range; a size limit is from 1MiB to 1024TiB, or none");
        }
        return Optional.of(bytes);
    }

    /** Parses the setting {@code defaultTopicRetention}. The result is empty for {@code none}. */
    public static Optional<Duration> defaultRetention(String typed) {
        String text = TypedText.normalize(typed);
        return text.equalsIgnoreCase(NONE) ? Optional.empty() : Optional.of(period(text, NONE));
    }

    /** Returns whether a setting limits how long a ring keeps messages. */
    public static boolean limitsMessages(String key) {
        return key.equals(LOG_HOURS) || key.equals(LOG_BYTES) || key.equals(DEFAULT_RETENTION);
    }

    /**
     * Returns what a change of a setting puts at risk. {@link BacklogRisk#ALL} concerns only the topics without a retention of their own.
     *
     * @param before empty if it is unknown
     * @param after a valid value, or empty for that of the nodes, which is unknown and is never a default retention
     */
    public static BacklogRisk risk(String key, String before, String after) {
        boolean isRetention = key.equals(DEFAULT_RETENTION);
        if (!limitsMessages(key) || (isRetention && after.isEmpty())) {
            return BacklogRisk.NONE;
        }
        boolean lowers =
                after.isEmpty() || limit(key, after) < (before.isEmpty() ? Long.MAX_VALUE : limit(key, before));
        return !lowers ? BacklogRisk.NONE : isRetention ? BacklogRisk.ALL : BacklogRisk.UNNEEDED;
    }

    private static long limit(String key, String text) {
        if (key.equals(DEFAULT_RETENTION)) {
            return defaultRetention(text).map(Duration::toMillis).orElse(Long.MAX_VALUE);
        }
        if (isUnlimited(text)) {
            return Long.MAX_VALUE;
        }
        return key.equals(LOG_HOURS) ? Durations.parse(text, TimeUnit.HOURS) : ByteSize.parse(text);
    }
}
