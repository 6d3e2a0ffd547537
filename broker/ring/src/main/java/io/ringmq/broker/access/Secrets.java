package io.ringmq.broker.access;

import io.ringmq.remoting.body.AccessBodies.UserBody;
import io.ringmq.remoting.cluster.UserRules;
import io.ringmq.server.admin.AdminKey;
import io.ringmq.server.admin.SecretCipher;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Changes the secrets of users, which a ring keeps sealed by a {@link SecretCipher}. Thread-safe. */
public final class Secrets {
    /** The prefix of a secret that is to be valid in addition to the newest one. */
    private static final String ALSO = "also:";

    private final SecretCipher cipher;
    private final RandomGenerator nonces;

    /**
     * Derives the keys from the admin key.
     *
     * @param nonces a secure generator, except in tests
     */
    public Secrets(AdminKey adminKey, RandomGenerator nonces) {
        this.cipher = new SecretCipher(adminKey);
        this.nonces = nonces;
    }

    /**
     * Returns a user's secrets after a password is set. Setting the same password again changes nothing.
     *
     * @param password a secret, {@code also:} followed by a secret, or secrets sealed by another ring
     * @param before the previous secrets, newest first like the result
     * @throws IllegalArgumentException if the password is invalid
     */
    List<String> withPassword(String user, String password, List<String> before) {
        if (UserRules.isSealed(password)) {
            List<String> copied = cipher.open(user, password);
            if (copied.isEmpty()) {
                throw new IllegalArgumentException(
                        "this secret was sealed for another user, or by a cluster with another admin key; give the secret itself");
            }
            return copied;
        }
        boolean isSecond = password.startsWith(ALSO);
        String secret = isSecond ? password.substring(ALSO.length()) : password;
        UserBody.requireSecret(secret);
        return Stream.concat(Stream.of(secret), before.stream())
                .distinct()
                .limit(isSecond ? 2 : 1)
                .toList();
    }

    String seal(String user, List<String> secrets) {
        return cipher.seal(user, secrets, nonces);
    }

    /** Returns a user's decrypted secrets, or an empty list if they were not sealed with a key of this node. */
    List<String> open(User user) {
        return cipher.open(user.name(), user.secrets());
    }

    /** Returns whether only the second admin key can decrypt the user's secrets. */
    boolean needResealing(User user) {
        return cipher.needsSecondKey(user.name(), user.secrets());
    }
}
