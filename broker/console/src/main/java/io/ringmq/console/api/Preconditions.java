package io.ringmq.console.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ringmq.console.cluster.ApiException;
import io.ringmq.console.cluster.Phrase;
import io.ringmq.server.inspect.QueryResults.WaitingDetail;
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
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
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
            "timer",
            "losses",
            "user",
            "quotas",
            "settings");

    private static final int MAX_VERSIONS = 4;

    /** The parameters that name what an action changes. */
    private static final List<String> SUBJECTS = List.of("name", "topic", "group", "user", "key");

    private final ChangeLocks locks;

    private record Version(
            @JsonProperty(required = true) String path,
            @JsonProperty(required = true) Map<String, String> query,
            @JsonProperty(required = true) String digest) {
        Version {
            Objects.requireNonNull(path);
            query = Map.copyOf(query);
        }
    }

    Preconditions(ChangeLocks locks) {
        this.locks = locks;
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
            case WaitingDetail detail -> detail.waiting().position();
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
     * Runs a change if the versions in its parameters are current. From the check to the end of such a change, this node
     * makes no other change of the same object.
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
        Set<String> subjects =
                SUBJECTS.stream().filter(params::has).map(params::text).collect(Collectors.toSet());
        return locks.run(subjects, !versions.isEmpty(), () -> {
            if (!versions.stream().allMatch(version -> isCurrent(version, read))) {
                throw new ApiException(409, Phrase.CHANGED.with());
            }
            return change.get();
        });
    }

    private static boolean isCurrent(Version version, BiFunction<String, Map<String, String>, @Nullable Object> read) {
        try {
            Object data = read.apply(version.path, version.query);
            return data != null && digest(decisive(data)).equals(version.digest);
        } catch (ApiException e) {
            if (e.status() == 404) {
                return false;
            }
            throw e;
        }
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
