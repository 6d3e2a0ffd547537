package io.ringmq.console.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.server.inspect.RecordJson;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes a change depend on what its caller has read. The response of a read has a version, which names the read and has a
 * digest of its data. A change that carries versions repeats those reads, and is refused if one gives other data. Versions
 * keep no state, so they are valid on every node. Thread-safe.
 */
final class Preconditions {
    static final String PARAMETER = "ifUnchanged";

    /** The reads whose responses have a version. */
    private static final Set<String> VERSIONED = Set.of(
            "topic",
            "topic/config",
            "topic/backlogs",
            "group/config",
            "group/backlogs",
            "ring/backlogs",
            "reset-preview",
            "table",
            "user",
            "quotas",
            "settings");

    private static final int MAX_VERSIONS = 4;

    /** The versions of the changes that are running, which the number of worker threads bounds. */
    private final Set<String> inUse = ConcurrentHashMap.newKeySet();

    private record Version(
            @JsonProperty(required = true) String path,
            @JsonProperty(required = true) Map<String, String> query,
            @JsonProperty(required = true) String digest) {
        Version {
            Objects.requireNonNull(path);
            query = Map.copyOf(query);
        }
    }

    /** Returns the version of a response, or null if the read has none. */
    static @Nullable String versionOf(String path, Map<String, String> query, @Nullable Object data) {
        return data == null || !VERSIONED.contains(path)
                ? null
                : Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(RecordJson.encode(new Version(path, query, digest(decisive(data)))));
    }

    /** Returns the part of a response that a change is decided by, without rates and other figures that never rest. */
    private static Object decisive(Object data) {
        return switch (data) {
            case CatalogEndpoints.TopicDetails details ->
                String.valueOf(details.topic().messages());
            case CatalogEndpoints.ResetResult reset -> reset.again() + " " + reset.skipped();
            case QuotaEndpoints.RingQuota quota -> quota.limits();
            case ResultPage<?> page ->
                page.items().stream().map(Preconditions::decisive).toList();
            default -> data;
        };
    }

    /** Returns a digest of a value's JSON. */
    static String digest(Object value) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(RecordJson.encode(value)), 0, 16);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /**
     * Runs a change if the versions in its parameters are current. Of concurrent changes on this node that carry the same
     * version, only the first runs.
     *
     * @param read repeats the read of a path with a query, as the caller
     */
    <T extends @Nullable Object> T run(
            Parameters params, BiFunction<String, Map<String, String>, @Nullable Object> read, Supplier<T> change) {
        List<String> texts = params.optionalTexts(PARAMETER).stream().distinct().toList();
        if (texts.size() > MAX_VERSIONS) {
            throw ApiException.badParameter(PARAMETER, "has more than " + MAX_VERSIONS + " versions");
        }
        List<Version> versions = texts.stream().map(Preconditions::parse).toList();
        List<String> claimed = texts.stream().filter(inUse::add).toList();
        try {
            if (claimed.size() < texts.size() || !versions.stream().allMatch(version -> isCurrent(version, read))) {
                throw new ApiException(409, Phrase.CHANGED.with());
            }
            return change.get();
        } finally {
            claimed.forEach(inUse::remove);
        }
    }

    private static boolean isCurrent(Version version, BiFunction<String, Map<String, String>, @Nullable Object> read) {
        Object data = read.apply(version.path, version.query);
        return data != null && digest(decisive(data)).equals(version.digest);
    }

    private static Version parse(String text) {
        try {
            Version version =
                    RecordJson.decode(ByteBuffer.wrap(Base64.getUrlDecoder().decode(text)), Version.class);
            if (VERSIONED.contains(version.path)) {
                return version;
            }
        } catch (IllegalArgumentException e) {
            throw notAVersion();
        }
        throw notAVersion();
    }

    private static ApiException notAVersion() {
        return ApiException.badParameter(PARAMETER, "must hold the field version of earlier responses");
    }
}
