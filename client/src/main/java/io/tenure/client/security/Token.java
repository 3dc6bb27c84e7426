package io.tenure.client.security;

import io.tenure.protocol.tls.Tokens;
import java.util.Objects;

/**
 * A user's secret, with 256 random bits. The cluster stores only its hash, so it cannot show a token again. It is
 * immutable.
 */
public final class Token {
    private final String secret;

    private Token(String secret) {
        this.secret = secret;
    }

    /**
     * Returns a new token. Store it before you give it to a user, so that a call with an unknown outcome cannot lose
     * it.
     */
    public static Token generate() {
        return new Token(Tokens.generate());
    }

    /**
     * Returns the token with this {@link #secret}.
     *
     * @throws IllegalArgumentException if {@link #generate} cannot have created it. A password is not safe as a token.
     */
    public static Token of(String secret) {
        if (!Objects.requireNonNull(secret, "secret is null").matches(Tokens.PREFIX + "[0-9a-f]{64}")) {
            throw new IllegalArgumentException(
                    "a token is " + Tokens.PREFIX + " followed by 64 hex digits; use Token.generate()");
        }
        return new Token(secret);
    }

    /** Returns the text that the user presents, and that a token file contains. */
    public String secret() {
        return secret;
    }

    /** Returns the eight hex digits that name this token in {@link User#tokenIds}. They are not secret. */
    public String id() {
        return Tokens.id(Tokens.hash(secret));
    }

    /** Returns the ID, and never the secret. */
    @Override
    public String toString() {
        return "Token[" + id() + "]";
    }
}
