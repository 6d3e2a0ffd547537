package io.ringmq.cli.apply.file;

import io.ringmq.remoting.access.Action;
import io.ringmq.remoting.body.AccessBodies.EntryBody;
import io.ringmq.remoting.body.AccessBodies.PolicyBody;
import io.ringmq.remoting.cluster.UserRules;
import io.ringmq.remoting.protocol.Command;
import io.ringmq.server.access.AddressRange;
import io.ringmq.server.access.ResourcePattern;
import io.ringmq.server.access.Right;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rule of a user for one resource. Its actions and sources are sorted. */
public record RuleDefinition(
        String user, String resource, boolean isFallback, boolean allows, List<String> actions, List<String> sources)
        implements Definition {
    private static final int MAX_SOURCES = 256;
    private static final String FALLBACK = "Default";

    /**
     * Converts the entry of a policy.
     *
     * @throws IllegalArgumentException if a ring would refuse it
     */
    public static RuleDefinition of(String user, @Nullable String policyType, EntryBody entry) {
        if (entry.actions().isEmpty() || entry.sourceIps().size() > MAX_SOURCES) {
            throw new IllegalArgumentException(
                    "a rule has at least one action, and at most " + MAX_SOURCES + " addresses");
        }
        return new RuleDefinition(
                user,
                ResourcePattern.parse(entry.resource()).toString(),
                FALLBACK.equalsIgnoreCase(policyType),
                entry.decision().equalsIgnoreCase("Allow"),
                entry.actions().stream()
                        .map(action -> Right.parseEnum(Action.class, "action", action))
                        .distinct()
                        .sorted()
                        .map(Right::displayName)
                        .toList(),
                entry.sourceIps().stream()
                        .map(source -> AddressRange.parse(source.strip()).toString())
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** Returns a rule for each resource of an entry in a file. */
    static List<RuleDefinition> parse(String user, YamlValue rule) {
        boolean allows = rule.get("allow").isPresent();
        if (allows == rule.get("deny").isPresent()) {
            throw rule.error("a rule has either allow or deny, with its actions");
        }
        List<String> resources = texts(rule, "resource");
        if (resources.isEmpty()) {
            throw rule.error("a rule needs a resource, such as Topic:orders");
        }
        if (rule.get("from").isPresent() && texts(rule, "from").isEmpty()) {
            throw rule.error("'from' is empty; name addresses, or remove it to admit all");
        }
        List<String> actions = texts(rule, allows ? "allow" : "deny");
        String type = rule.flag("fallback", false) ? FALLBACK : null;
        return rule.check(() -> resources.stream()
                .map(resource -> of(
                        user, type, new EntryBody(resource, actions, texts(rule, "from"), allows ? "Allow" : "Deny")))
                .toList());
    }

    private static List<String> texts(YamlValue rule, String key) {
        return rule.get(key).stream()
                .flatMap(list -> list.items().stream())
                .map(YamlValue::text)
                .toList();
    }

    @Override
    public Key key() {
        return new Key(Key.Kind.RULE, "of user " + user + " for " + resource + (isFallback ? " (fallback)" : ""));
    }

    @Override
    public Key owner() {
        return new Key(Key.Kind.USER, user);
    }

    @Override
    public Map<String, Object> fields() {
        return new NonDefaultFields()
                .with(allows ? "allow" : "deny", actions, List.of())
                .with("from", sources, List.of())
                .toMap();
    }

    @Override
    public Command write(@Nullable Definition before) {
        return writeAll(List.of(this));
    }

    /** Returns the request that writes one or more rules of the same user atomically. */
    public static Command writeAll(List<RuleDefinition> rules) {
        return UserRules.putPolicies(
                rules.get(0).user, rules.stream().map(RuleDefinition::toPolicy).toList());
    }

    private PolicyBody toPolicy() {
        EntryBody entry = new EntryBody(resource, actions, sources, allows ? "Allow" : "Deny");
        return new PolicyBody(policyType(), List.of(entry));
    }

    @Override
    public List<Command> delete() {
        return List.of(UserRules.deletePolicy(user, policyType(), resource));
    }

    private String policyType() {
        return isFallback ? FALLBACK : "Custom";
    }
}
