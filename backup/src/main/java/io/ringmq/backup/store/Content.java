package io.ringmq.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The bytes of an object to be stored. A store may read them several times, and gets the same bytes each time. */
public interface Content {
    long sizeBytes();

    /** Returns a new stream of exactly {@link #sizeBytes} bytes. */
    InputStream open() throws IOException;

    /** Returns the content of an array, which must not change. */
    static Content of(byte[] bytes) {
        return new Content() {
            @Override
            public long sizeBytes() {
                return bytes.length;
            }

            @Override
            public InputStream open() {
                return new ByteArrayInputStream(bytes);
            }
        };
    }

    /** Returns the digest of the bytes by an algorithm that every JVM has, such as {@code SHA-256}. */
    default byte[] digest(String algorithm) throws IOException {
        try (DigestInputStream in = new DigestInputStream(open(), MessageDigest.getInstance(algorithm))) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getMessageDigest().digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
