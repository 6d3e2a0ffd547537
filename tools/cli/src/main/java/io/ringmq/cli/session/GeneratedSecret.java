package io.ringmq.cli.session;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.HexFormat;

/** A random secret for a user. */
public final class GeneratedSecret {
    private static final int SECRET_BYTES = 16;

    private final String user;
    private final String secret;

    public GeneratedSecret(String user) {
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        this.user = user;
        secret = HexFormat.of().formatHex(random);
    }

    public String user() {
        return user;
    }

    public String secret() {
        return secret;
    }

    /**
     * Creates a credentials file that only its owner can read.
     *
     * @param option the option that asked for the secret
     */
    public void write(Path file, String option) throws IOException {
        try {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } catch (FileAlreadyExistsException e) {
            throw new IOException(
                    file + " exists; leave out " + option + " to use its secret, or name another file", e);
        } catch (FileSystemException e) {
            throw new IOException(file + " cannot be created; name a file in a directory that you may write to", e);
        }
        // The quotes keep YAML from reading a number.
        Files.writeString(file, "accessKey: '" + user + "'\nsecretKey: '" + secret + "'\n");
    }
}
