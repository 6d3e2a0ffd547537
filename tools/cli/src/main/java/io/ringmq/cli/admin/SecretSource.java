package io.ringmq.cli.admin;

import io.ringmq.cli.session.CliException;
import io.ringmq.cli.session.GeneratedSecret;
import io.ringmq.cli.session.Session;
import io.ringmq.cli.terminal.Streams;
import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.body.AccessBodies.UserBody;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that specify where a user's secret comes from, as a mixin. The secret is never an argument, because other
 * users of the machine can see arguments.
 */
final class SecretSource {
    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "read the secret from this credentials file instead of prompting for it")
    private @Nullable Path file;

    @Option(names = "--generate", description = "first create --secret-file, with a random secret")
    private boolean generate;

    boolean isGiven() {
        return file != null || generate;
    }

    /**
     * Returns the secret. A generated secret is written to disk before any ring receives it, so that a change that
     * fails halfway can be repeated.
     */
    String read(Session session, String user) throws IOException {
        UserBody.requireName(user);
        if (file == null) {
            if (generate) {
                throw CliException.usage(
                        "--generate needs a file to write the secret to; add --secret-file " + user + ".yml");
            }
            return prompt(session, user);
        }
        if (generate) {
            new GeneratedSecret(user).write(file, "--generate");
            session.output().note("Wrote the secret to " + file + ".");
        }
        Credentials credentials = Credentials.read(file);
        if (!credentials.accessKey().equals(user)) {
            throw new CliException(file + " is the file of user " + credentials.accessKey() + ", not of " + user);
        }
        return credentials.secretKey();
    }

    private static String prompt(Session session, String user) throws IOException {
        String secret = session.readSecret("Secret of " + user + ":");
        if (session.environment().streams().has(Streams.Kind.IN_TERMINAL)
                && !secret.equals(session.readSecret("Once more:"))) {
            throw new CliException("the two secrets differ; nothing was done");
        }
        return secret;
    }
}
