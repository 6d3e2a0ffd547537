package io.ringmq.cli.apply.file;

import io.ringmq.cli.session.Environment;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.cluster.UserRules;
import io.ringmq.remoting.protocol.Command;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A user without its rules.
 *
 * @param enabled null if a file does not say, which leaves an existing user as it is
 * @param secret supplies the secret that a file names, or the sealed secrets that a ring has listed; null for none. It
 *     throws an IllegalArgumentException if there is no valid secret in that place
 */
public record UserDefinition(
        String name,
        boolean isSuper,
        @Nullable Boolean enabled,
        @Nullable Supplier<String> secret) implements Definition {
    public static UserDefinition of(UserBody user) {
        String listed = user.password();
        return new UserDefinition(
                String.valueOf(user.username()),
                UserRules.isSuper(user),
                UserRules.isEnabled(user),
                listed == null ? null : () -> listed);
    }

    static UserDefinition parse(String name, YamlValue user, Environment environment) {
        Optional<YamlValue> variable = user.get("secretVariable");
        Optional<YamlValue> file = user.get("secretFile");
        if (variable.isPresent() && file.isPresent()) {
            throw user.error("give either secretVariable or secretFile");
        }
        variable.or(() -> file).ifPresent(YamlValue::text);
        Supplier<String> secret = variable.<Supplier<String>>map(value -> () -> fromVariable(value.text(), environment))
                .or(() -> file.map(value -> new SecretFile(
                        name, environment.directory().resolve(value.file()).resolveSibling(value.text()))))
                .orElse(null);
        return user.check(() -> {
            UserBody.requireName(name);
            return new UserDefinition(
                    name,
                    user.flag("super", false),
                    user.get("enabled").isPresent() ? user.flag("enabled", true) : null,
                    secret);
        });
    }

    private static String fromVariable(String variable, Environment environment) {
        String secret = environment.variables().get(variable);
        if (secret == null) {
            // Any other text may be a secret that was written in the place of the name.
            String shown = variable.matches("[A-Z][A-Z0-9]*_[A-Z0-9_]+") ? variable + " " : "";
            throw new IllegalArgumentException("the variable " + shown
                    + "is not set; set it to the secret, or add --keep-secrets if the user exists");
        }
        return UserRules.password(secret.replaceFirst("\\R\\z", ""), false);
    }

    public UserDefinition withoutSecret() {
        return new UserDefinition(name, isSuper, enabled, null);
    }

    public boolean isEnabled() {
        return enabled == null || enabled;
    }

    public UserDefinition disabled() {
        return new UserDefinition(name, isSuper, false, secret);
    }

    @Override
    public Key key() {
        return new Key(Key.Kind.USER, name);
    }

    @Override
    public Map<String, Object> fields() {
        return new NonDefaultFields()
                .with("super", isSuper, false)
                .with("enabled", isEnabled(), true)
                .toMap();
    }

    @Override
    public Command write(@Nullable Definition before) {
        if (before == null && secret == null) {
            throw new IllegalArgumentException("a new user needs a secret; add secretVariable or secretFile");
        }
        UserBody settings = UserRules.settings(
                name,
                secret == null ? null : secret.get(),
                isSuper,
                before == null ? Boolean.valueOf(isEnabled()) : enabled);
        return before == null ? UserRules.create(settings) : UserRules.change(settings);
    }

    @Override
    public List<Command> delete() {
        return List.of(UserRules.delete(name));
    }
}
