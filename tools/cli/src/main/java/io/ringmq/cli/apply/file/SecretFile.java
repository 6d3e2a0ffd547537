package io.ringmq.cli.apply.file;

import io.ringmq.remoting.access.Credentials;
import io.ringmq.remoting.cluster.UserRules;
import io.ringmq.remoting.settings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The secret of a user in a credentials file, or in a file whose only line is the secret. Not thread-safe. */
public final class SecretFile implements Supplier<String> {
    private final String user;
    private final Path file;
    private @Nullable String planned;

    SecretFile(String user, Path file) {
        this.user = user;
        this.file = file;
    }

    public Path path() {
        return file;
    }

    public boolean isMissing() {
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS);
    }

    /** Supplies the secret that the missing file is going to get. */
    public void plan(String secret) {
        planned = secret;
    }

    @Override
    public String get() {
        return planned == null ? read() : planned;
    }

    private String read() {
        try {
            List<String> lines = TextFile.readSecret(file, "secret file")
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
            Credentials credentials = lines.size() == 1 ? Credentials.of(user, lines.get(0)) : Credentials.read(file);
            if (!credentials.accessKey().equals(user)) {
                throw new IllegalArgumentException(
                        file + " is the file of user " + credentials.accessKey() + ", not of " + user);
            }
            return UserRules.password(credentials.secretKey(), false);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    e.getMessage() + (isMissing() ? "; --generate-secrets creates it for a new user" : ""), e);
        }
    }
}
