package io.tenure.security;

import com.google.protobuf.ByteString;
import io.tenure.protocol.tls.CertificateName;
import java.util.Locale;

/**
 * Who a caller has proved to be. It holds no rights, because {@link Access} looks those up for each request.
 *
 * @param user empty unless the kind is {@link Kind#USER}
 * @param tokenHash empty unless a user has shown a token
 */
public record Identity(Kind kind, String user, ByteString tokenHash) {
    /** The kinds of callers. */
    public enum Kind {
        /** Any caller of a node without the {@code security} setting. It may do everything but manage users. */
        UNSECURED,
        /**
         * A caller without TLS while the TLS migration stage is {@code accept} or {@code connect}. It may do everything
         * but manage users.
         */
        PLAINTEXT,
        /** A caller without TLS while the TLS migration stage is {@code require}. It may do nothing. */
        NEEDS_TLS,
        /** A caller with TLS that has shown neither a certificate nor a token. It may do nothing. */
        NOBODY,
        NODE,
        ROOT,
        MONITOR,
        USER
    }

    public static final Identity UNSECURED = of(Kind.UNSECURED);
    public static final Identity PLAINTEXT = of(Kind.PLAINTEXT);
    public static final Identity NEEDS_TLS = of(Kind.NEEDS_TLS);
    public static final Identity NOBODY = of(Kind.NOBODY);
    public static final Identity NODE = of(Kind.NODE);
    public static final Identity ROOT = of(Kind.ROOT);
    public static final Identity MONITOR = of(Kind.MONITOR);

    private static Identity of(Kind kind) {
        return new Identity(kind, "", ByteString.EMPTY);
    }

    /** The identity in a certificate whose signature and realm have been verified. */
    public static Identity of(CertificateName name) {
        return switch (name.role()) {
            case NODE -> NODE;
            case ROOT -> ROOT;
            case MONITOR -> MONITOR;
            case USER -> ofUser(name.user());
        };
    }

    /** A user that has shown a certificate. */
    public static Identity ofUser(String name) {
        return new Identity(Kind.USER, name, ByteString.EMPTY);
    }

    /** Whether the caller's connection is encrypted, so that it may carry a token. */
    public boolean usesTls() {
        return kind != Kind.UNSECURED && kind != Kind.PLAINTEXT && kind != Kind.NEEDS_TLS;
    }

    /** Whether the caller has yet to authenticate. */
    public boolean isAnonymous() {
        return kind == Kind.NEEDS_TLS || kind == Kind.NOBODY;
    }

    /** The user's name, or the kind. It never shows the token's hash. */
    @Override
    public String toString() {
        return kind == Kind.USER ? "user:" + user : kind.name().toLowerCase(Locale.ROOT);
    }
}
