package io.ringmq.remoting.access;

import java.security.GeneralSecurityException;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A key of an HMAC that is used for every request. Thread-safe. */
public final class Hmac {
    private final SecretKeySpec key;

    /** Only copied, which saves the search for a provider and the preparation of the key. */
    private final Mac prototype;

    /** @param key of an algorithm that every Java platform has */
    public Hmac(SecretKeySpec key) {
        this.key = key;
        prototype = newMac(key);
    }

    public SecretKeySpec key() {
        return key;
    }

    /** A computation with this key that is the caller's alone. */
    public Mac begin() {
        try {
            return (Mac) prototype.clone();
        } catch (CloneNotSupportedException e) {
            return newMac(key); // a provider other than the JDK's
        }
    }

    private static Mac newMac(SecretKeySpec key) {
        try {
            Mac mac = Mac.getInstance(key.getAlgorithm());
            mac.init(key);
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + key.getAlgorithm(), e);
        }
    }
}
