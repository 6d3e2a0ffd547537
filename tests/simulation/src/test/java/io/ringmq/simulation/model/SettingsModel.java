package io.ringmq.simulation.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a ring does under its changed settings: "Change settings of a running ring" in docs/reference/configuration.md.
 * The result of a request comes with the settings that all running replicas had throughout it.
 */
public final class SettingsModel implements Model {
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Map<String, String>> missing = new TreeMap<>();

    /** Records that the operator asks a ring for settings that its leader does not have. */
    public void requested(String ring, Map<String, String> settings) {
        missing.put(ring, new TreeMap<>(settings));
    }

    /** Records that a ring's leader has the operator's settings. */
    public void applied(String ring) {
        missing.remove(ring);
    }

    /** Records a send that was stored, or rejected as too large. */
    public void sent(Map<String, String> settings, int bodyBytes, boolean stored) {
        require(
                stored == (bodyBytes <= number(settings, "maxMessageBytes", Integer.MAX_VALUE)),
                settings,
                "a body of " + bodyBytes + " bytes was " + (stored ? "stored" : "rejected"));
    }

    /** Records the response to a pull of a stock client. */
    public void pulled(Map<String, String> settings, int messages, int bytes) {
        require(
                messages <= number(settings, "maxTransferCountOnMessageInMemory", 32)
                        && (messages == 1 || bytes <= number(settings, "maxTransferBytesOnMessageInMemory", 1 << 20)),
                settings,
                "a pull has returned " + messages + " messages in " + bytes + " bytes");
    }

    /** Records that a send has created a topic. */
    public void createdTopic(Map<String, String> settings, int queues) {
        require(
                "true".equals(settings.get("autoCreateTopicEnable"))
                        && queues <= number(settings, "defaultTopicQueueNums", 8),
                settings,
                "a send has created a topic with " + queues + " queues");
    }

    /** Records that an unknown group was served, or rejected as unknown. */
    public void usedNewGroup(Map<String, String> settings, boolean served) {
        require(
                served != "false".equals(settings.get("autoCreateSubscriptionGroup")),
                settings,
                "an unknown group was " + (served ? "served" : "rejected"));
    }

    private static int number(Map<String, String> settings, String key, int otherwise) {
        return Integer.parseInt(settings.getOrDefault(key, Integer.toString(otherwise)));
    }

    private void require(boolean holds, Map<String, String> settings, String event) {
        if (!holds) {
            violations.add(event + " under the settings " + new TreeMap<>(settings));
        }
    }

    @Override
    public Optional<String> violation() {
        return violations.stream().findFirst();
    }

    @Override
    public Optional<String> pending() {
        return missing.entrySet().stream()
                .findFirst()
                .map(ring -> ring.getKey() + " does not have the settings " + ring.getValue());
    }
}
