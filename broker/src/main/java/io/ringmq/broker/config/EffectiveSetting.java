package io.ringmq.broker.config;

import io.ringmq.remoting.settings.WrittenValue;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The value that a setting has on a node, and where it comes from.
 *
 * @param value in one spelling, so that those of two nodes can be compared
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
            "embeddedNamesrvPort",
            "httpPort",
            "adminKeyFile",
            "tlsCertificate",
            "tlsKey",
            "tlsTrusted");

    /** Where a value comes from; a later one overrides an earlier one. */
    public enum Source {
        DEFAULT,
        FILE,
        RING
    }

    static EffectiveSetting of(Key<?> key, Object value, String text, Source source) {
        return new EffectiveSetting(key.name(), key.meaning(), key.defaultText(), spelled(value, text), source);
    }

    private static String spelled(Object value, String text) {
        if (value instanceof Optional<?> optional && optional.isPresent()) {
            return spelled(optional.get(), text);
        }
        if (value instanceof Long bytes && bytes != Long.MAX_VALUE) {
            return ByteSize.format(bytes);
        }
        return value instanceof String || value instanceof Integer || value instanceof Boolean || value instanceof Path
                ? value.toString()
                : WrittenValue.plain(text);
    }

    /** Whether nodes are expected to differ in it. */
    public boolean isPerNode() {
        return PER_NODE.contains(key);
    }
}
