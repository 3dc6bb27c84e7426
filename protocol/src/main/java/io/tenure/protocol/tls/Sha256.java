package io.tenure.protocol.tls;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Provides SHA-256, which every Java runtime has. */
public final class Sha256 {
    private Sha256() {}

    /** Returns a new digest, for one thread. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime must have SHA-256", e);
        }
    }
}
