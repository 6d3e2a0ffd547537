package io.ringmq.cli.apply;

import io.ringmq.cli.apply.file.Declarations;
import io.ringmq.cli.apply.file.SecretFile;
import io.ringmq.cli.apply.file.UserDefinition;
import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.GeneratedSecret;
import io.ringmq.cli.terminal.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The secrets that {@code --generate-secrets} creates. A user that a ring has gets none, because its applications have the present one. */
final class MissingSecrets {
    static final String OPTION = "--generate-secrets";

    private final Map<Path, GeneratedSecret> secrets = new TreeMap<>();

    /** Gives a secret to each new user whose file is missing. It writes nothing. */
    void plan(Declarations declarations, List<RingSnapshot> rings) {
        declarations.all().forEach(declared -> {
            if (declared.definition() instanceof UserDefinition user
                    && user.secret() instanceof SecretFile file
                    && rings.stream().noneMatch(ring -> ring.definitions().containsKey(user.key()))
                    && file.isMissing()) {
                GeneratedSecret secret =
                        secrets.computeIfAbsent(file.path().normalize(), _ -> new GeneratedSecret(user.name()));
                if (!secret.user().equals(user.name())) {
                    throw new CliException(declared.place() + ": " + file.path() + " is also the secretFile of user "
                            + secret.user() + "; give each user its own");
                }
                file.plan(secret.secret());
            }
        });
    }

    /** Writes the files. That comes before any ring gets a secret, so that an interrupted run can be repeated. */
    void write(Output output) {
        secrets.forEach((file, secret) -> {
            try {
                secret.write(file, OPTION);
            } catch (IOException e) {
                throw new CliException(e.getMessage() + "; the cluster was not changed", e);
            }
            output.note("Wrote the secret of " + secret.user() + " to " + file + ".");
        });
    }
}
