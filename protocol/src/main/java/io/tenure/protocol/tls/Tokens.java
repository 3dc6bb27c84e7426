package io.tenure.protocol.tls;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Creates and hashes the tokens of users. A token has 256 random bits, so a fast hash without a salt is enough. */
public final class Tokens {
    /** The length of a token's hash. */
    public static final int HASH_BYTES = 32;

    /** Lets people and secret scanners recognize a token. */
    public static final String PREFIX = "tenure_";

    private static final int RANDOM_BYTES = 32;

    /** Matches a token, even a truncated one. */
    private static final Pattern TOKEN = Pattern.compile(PREFIX + "[0-9a-f]{16,}+");

    private Tokens() {}

    /** Hides the tokens in a message that quotes a client's input. */
    public static String redact(String text) {
        return text.contains(PREFIX) ? TOKEN.matcher(text).replaceAll(PREFIX + "(hidden)") : text;
    }

    /** Returns a new token. It needs no quoting in a shell, a URL or a header. */
    public static String generate() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return PREFIX + HexFormat.of().formatHex(random);
    }

    /** Returns the eight hex digits by which people refer to the token with this hash. */
    public static String id(ByteString hash) {
        return HexFormat.of()
                .formatHex(hash.substring(0, Math.min(hash.size(), 4)).toByteArray());
    }

    /**
     * Returns the SHA-256 of a token, which is all that a cluster stores of it. White space around the token is
     * ignored, because programs often send a token file as it is, with its line break.
     */
    public static ByteString hash(String token) {
        return ByteString.copyFrom(Sha256.newDigest().digest(token.strip().getBytes(StandardCharsets.UTF_8)));
    }
}
