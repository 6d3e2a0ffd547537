package io.ringmq.broker.access;

import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.server.access.Right;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A user of a ring. Immutable; {@link #toString} shows no secret.
 *
 * @param isSuper whether the user may do everything, regardless of policies
 * @param secrets one or two secrets, sealed by {@link Secrets}
 * @param policies kept in order of precedence; of two policies for the same resources, the later one is kept
 */
record User(String name, boolean isSuper, boolean enabled, String secrets, List<Policy> policies) {
    static final int MAX_POLICIES = 1_000;

    /**
     * The heap size of a user. It includes two secrets, sealed and decrypted, so that adding a secret needs no budget.
     */
    private static final int BASE_BYTES = 1_536;

    private static final int POLICY_BYTES = 200;
    private static final int SOURCE_BYTES = 128;

    User {
        UserBody.requireName(name);
        Map<Policy, Policy> ordered = new TreeMap<>(Policy.PRECEDENCE);
        policies.forEach(policy -> ordered.put(policy, policy));
        if (ordered.size() > MAX_POLICIES) {
            throw new IllegalArgumentException(
                    "a user has at most " + MAX_POLICIES + " policies; name resources by a prefix");
        }
        policies = List.copyOf(ordered.values());
    }

    boolean isActiveSuper() {
        return isSuper && enabled;
    }

    User withPolicies(List<Policy> changed) {
        return new User(name, isSuper, enabled, secrets, changed);
    }

    User withSecrets(String changed) {
        return new User(name, isSuper, enabled, changed, policies);
    }

    /** Returns this user, with its own secrets, without whatever another ring's copy is not allowed. */
    User narrowedTo(User other) {
        Map<Policy, Policy> theirs = new TreeMap<>(Policy.PRECEDENCE);
        other.policies.forEach(policy -> theirs.put(policy, policy));
        List<Policy> narrowed = new ArrayList<>();
        for (Policy policy : policies) {
            policy.narrowedTo(theirs.remove(policy)).ifPresent(narrowed::add);
        }
        theirs.values().stream().filter(Policy::denies).forEach(narrowed::add);
        if (narrowed.size() > MAX_POLICIES) {
            return new User(name, false, false, secrets, policies);
        }
        return new User(name, isSuper && other.isSuper, enabled && other.enabled, secrets, narrowed);
    }

    /** Returns the approximate heap size of the user. */
    long heapBytes() {
        return BASE_BYTES + bytesOf(Policy.Decision.ALLOW) + bytesOf(Policy.Decision.DENY);
    }

    /** Returns the heap size of the user's policies with the given decision. */
    long bytesOf(Policy.Decision decision) {
        return policies.stream()
                .filter(policy -> policy.decision() == decision)
                .mapToLong(policy -> POLICY_BYTES
                        + 2L * policy.resources().name().length()
                        + (long) SOURCE_BYTES * policy.sources().size())
                .sum();
    }

    /** Returns whether the user has a right when calling from an address. Anything that no policy allows is denied. */
    boolean has(Right right, String address) {
        if (isSuper) {
            return true;
        }
        for (Policy policy : policies) {
            if (policy.matches(right, address)) {
                return policy.decision() == Policy.Decision.ALLOW;
            }
        }
        return false;
    }

    /** Returns whether the user has a right on any resource of its type. A prefix that is allowed stands for the names below it. */
    boolean hasOnSome(Right right, String address) {
        return isSuper
                || policies.stream()
                        .filter(policy -> !policy.denies())
                        .anyMatch(policy ->
                                has(new Right(right.type(), policy.resources().name(), right.actions()), address));
    }

    @Override
    public String toString() {
        return (isSuper ? "super" : "normal") + " user " + name + (enabled ? "" : ", disabled");
    }
}
