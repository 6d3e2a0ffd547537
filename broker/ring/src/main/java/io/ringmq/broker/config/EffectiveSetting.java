package io.ringmq.broker.config;

import io.ringmq.backup.store.StoreUrl;
import io.ringmq.remoting.settings.SettingValues;
import io.ringmq.server.settings.SettingKey;
import io.ringmq.server.settings.SettingSources;
import io.ringmq.server.settings.Settings;
import io.ringmq.server.value.ByteSize;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The value that a setting has on a node, and where it comes from.
 *
 * @param value the value in canonical form, so that the values of two nodes can be compared
 */
public record EffectiveSetting(
        String key, String meaning, @Nullable String defaultValue, String value, Source source) {
    private static final Set<String> PER_NODE = Set.of(
            "nodeId",
            "zone",
            "join",
            "rings",
            "dataDir",
            "bindAddress",
            "advertisedAddress",
            "externalAddress",
            "externalPortOffset",
            "embeddedNamesrvPort",
            "httpPort",
            "grpcPort",
            "healthPort",
            "adminKeyFile",
            "tlsCertificate",
            "tlsKey",
            "tlsTrusted");

    /** The source of a value. A later constant overrides an earlier one. */
    public enum Source {
        DEFAULT,
        FILE,
        ENVIRONMENT,
        ARGUMENT,
        RING
    }

    static EffectiveSetting of(Settings values, SettingKey<?> key, Object value) {
        return of(key, value, values.text(key), source(values, key));
    }

    private static Source source(Settings values, SettingKey<?> key) {
        String origin = values.line(key).origin();
        if (origin == null) {
            return values.isGiven(key) ? Source.FILE : Source.DEFAULT;
        }
        return origin.equals(SettingSources.OPTION) ? Source.ARGUMENT : Source.ENVIRONMENT;
    }

    static EffectiveSetting of(SettingKey<?> key, Object value, String text, Source source) {
        // Links lead somewhere only in the manual.
        String meaning = key.meaning().replaceAll("\\[([^\\[\\]]+)]\\([^)]+\\)", "$1");
        return new EffectiveSetting(key.name(), meaning, key.defaultText(), canonical(value, text), source);
    }

    static String canonical(Object value, String text) {
        if (value instanceof StoreUrl) {
            return SettingValues.plain(text);
        }
        if (value instanceof Optional<?> optional && optional.isPresent()) {
            return canonical(optional.get(), text);
        }
        if (value instanceof Long bytes) {
            return bytes == Long.MAX_VALUE ? "unlimited" : ByteSize.format(bytes);
        }
        if (value instanceof Collection<?> items && !items.isEmpty()) {
            Stream<String> parts = items.stream().map(EffectiveSetting::item);
            return (items instanceof Set ? parts.sorted() : parts).collect(Collectors.joining(";"));
        }
        // A word such as none or auto, or a port.
        boolean word = value instanceof Optional
                || value instanceof OptionalInt
                || value instanceof Collection
                || value.equals("");
        return word ? SettingValues.plain(text).toLowerCase(Locale.ROOT) : item(value);
    }

    private static String item(Object value) {
        if (value instanceof ClusterMember member) {
            return member.nodeId() + "=" + member.host() + ":" + member.port();
        }
        if (value instanceof RingEndpoint ring) {
            return ring.name() + ":" + ring.port();
        }
        return value instanceof Enum<?> constant ? constant.name().toLowerCase(Locale.ROOT) : value.toString();
    }

    /** Returns the key's heading in docs/reference/configuration.md, or null for a key that cannot be set in a file. */
    public @Nullable String group() {
        return Keys.GROUPS.stream()
                .filter(group ->
                        group.keys().stream().anyMatch(member -> member.name().equals(key)))
                .map(KeyGroup::purpose)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether this setting is expected to differ between nodes. */
    public boolean isPerNode() {
        return PER_NODE.contains(key);
    }
}
