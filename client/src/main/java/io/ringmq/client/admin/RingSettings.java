package io.ringmq.client.admin;

import io.ringmq.client.admin.AdminException.Reason;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.remoting.protocol.RequestCode;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The operations on the settings of rings, such as their retention. Calls behave as {@link Admin} describes. This class
 * is thread-safe.
 */
public final class RingSettings {
    /** A ring refuses a key that cannot be changed with the response code of a missing right, and with this text. */
    private static final String NOT_LIVE = "while nodes run, these can be changed";

    private final RingExecutor cluster;

    RingSettings(RingExecutor cluster) {
        this.cluster = cluster;
    }

    /** Returns all settings of all rings, sorted by key and ring. */
    public List<RingSetting> list() {
        return cluster.each(RingSettings::list).all().values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(RingSetting::key))
                .toList();
    }

    static List<RingSetting> list(RingAdminClient ring) {
        return ring.inspect(RequestCode.INSPECT_SETTINGS, Map.of()).orElseThrow().objects("settings").stream()
                .map(item -> RingSetting.of(ring.name(), item))
                .toList();
    }

    /**
     * Changes {@linkplain RingSetting#live live} settings in every ring. The values take effect at once, override the
     * nodes' own settings, and survive restarts. A ring changes either all of them or none. A shorter {@code
     * defaultTopicRetention} permanently deletes messages, even those that a group needs.
     *
     * @param values the new values by key, written as in a settings file
     * @throws AdminException with {@link Reason#REFUSED} if a key is not live, or a value is invalid
     * @throws IllegalArgumentException if a value is blank
     */
    public void change(Map<String, String> values) {
        Objects.requireNonNull(values, "the values are null").forEach((key, value) -> {
            if (value.isBlank() || value.chars().anyMatch(Character::isISOControl)) {
                throw new IllegalArgumentException("the value of " + key
                        + " is blank or has a control character; give a value, or reset the setting");
            }
        });
        update(values);
    }

    /** Undoes the changes of these settings in every ring, so that each node uses its own value again. */
    public void reset(Collection<String> keys) {
        Map<String, String> empty = new TreeMap<>();
        Objects.requireNonNull(keys, "the keys are null").forEach(key -> empty.put(key, ""));
        update(empty);
    }

    private void update(Map<String, String> values) {
        StringBuilder lines = new StringBuilder();
        values.forEach((key, value) -> {
            if (!key.matches("\\w+")) {
                throw new IllegalArgumentException("'" + key + "' is not the name of a setting");
            }
            lines.append(key).append('=').append(value.replace("\\", "\\\\")).append('\n');
        });
        Command request = Command.request(RequestCode.UPDATE_BROKER_CONFIG, Map.of())
                .withBody(lines.toString().getBytes(StandardCharsets.UTF_8));
        var unused = cluster.each(ring -> update(ring, request)).changed();
    }

    private static Command update(RingAdminClient ring, Command request) {
        try {
            return ring.change(request);
        } catch (AdminException e) {
            String message = String.valueOf(e.getMessage());
            throw message.contains(NOT_LIVE) ? new AdminException(Reason.REFUSED, message, e) : e;
        }
    }
}
