package io.ringmq.broker.access;

import io.ringmq.remoting.access.Action;
import io.ringmq.server.access.ResourcePattern;
import io.ringmq.server.access.Right.ResourceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Evaluates {@link User#has} for many names. It indexes by name the policies that apply to one resource type, a set of
 * actions and an address.
 */
final class AllowedNames {
    private final List<Policy> policies;

    /** The index of each name's first entry in the list of policies. The first matching policy decides. */
    private final Map<String, Integer> byName = new HashMap<>();

    private final Map<String, Integer> byPrefix = new HashMap<>();
    private final TreeSet<Integer> prefixLengths = new TreeSet<>();

    AllowedNames(User user, String address, ResourceType type, Action... anyOf) {
        policies = user.policies().stream()
                .filter(policy ->
                        policy.resources().type() == null || policy.resources().type() == type)
                .filter(policy -> policy.appliesTo(List.of(anyOf), address))
                .toList();
        for (int index = 0; index < policies.size(); index++) {
            ResourcePattern resources = policies.get(index).resources();
            (resources.prefix() ? byPrefix : byName).putIfAbsent(resources.name(), index);
        }
        byPrefix.keySet().forEach(prefix -> prefixLengths.add(prefix.length()));
    }

    boolean contains(String name) {
        int first = byName.getOrDefault(name, policies.size());
        for (int length : prefixLengths.headSet(name.length(), true)) {
            first = Math.min(first, byPrefix.getOrDefault(name.substring(0, length), first));
        }
        return first < policies.size() && policies.get(first).decision() == Policy.Decision.ALLOW;
    }
}
