package io.tenure.api.redis.script;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes SHA-1 digests, which Redis uses as IDs of scripts and nodes. */
public final class Sha1 {
    public static final int DIGITS = 40;

    private Sha1() {}

    /** Returns the digest as 40 hexadecimal digits. */
    public static String of(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-1", e);
        }
    }
}
