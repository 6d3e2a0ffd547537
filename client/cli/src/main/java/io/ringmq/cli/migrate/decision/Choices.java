package io.ringmq.cli.migrate.decision;

import java.util.Set;

/**
 * What the operator knows and the clusters do not.
 *
 * @param ordered topics whose keys must stay in order
 * @param unordered topics that look ordered and are not
 * @param skipped topics that stay behind
 * @param abandoned groups, or {@code topic@group}, whose messages may stay behind
 * @param force whether to go on in spite of what is unsafe or can not be seen
 */
public record Choices(
        Set<String> ordered, Set<String> unordered, Set<String> skipped, Set<String> abandoned, boolean force) {
    public static final Choices NONE = new Choices(Set.of(), Set.of(), Set.of(), Set.of(), false);

    public boolean abandons(String topic, String group) {
        return abandoned.contains(group) || abandoned.contains(topic + "@" + group);
    }
}
