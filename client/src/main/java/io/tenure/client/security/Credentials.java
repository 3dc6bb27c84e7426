package io.tenure.client.security;

import io.tenure.protocol.tls.Tokens;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The files with which a client verifies a secured cluster, and proves who it is. A client has a certificate or a
 * token. If it has both, the token decides who it is.
 *
 * <p>This object is immutable and contains only file names. A client reads the files when it is created, and again for
 * each new connection, so you can replace them while it runs. While they are missing or invalid, it keeps using their
 * last valid contents.
 */
public final class Credentials {
    /** No TLS and no identity, for a cluster without security. */
    public static final Credentials NONE = new Credentials(null, null, null, null);

    private static final Pattern SECRET = Pattern.compile("-----BEGIN |" + Tokens.PREFIX + "[0-9a-f]{64}");

    private final Path ca;
    private final Path certificate;
    private final Path key;
    private final Path tokenFile;

    private Credentials(Path ca, Path certificate, Path key, Path tokenFile) {
        this.ca = ca;
        this.certificate = certificate;
        this.key = key;
        this.tokenFile = tokenFile;
    }

    /**
     * Returns credentials that use TLS. Add an identity with {@link #withTokenFile} or {@link #withCertificate}.
     *
     * @param ca a PEM file with the certificate of the cluster's CA, or of several CAs
     */
    public static Credentials trusting(Path ca) {
        return new Credentials(checked("the CA", ca), null, null, null);
    }

    /**
     * Returns a copy with a client certificate.
     *
     * @param newCertificate a PEM file
     * @param newKey a PEM file with the unencrypted key in PKCS#8, PKCS#1 or SEC1
     * @throws IllegalStateException if this is {@link #NONE}
     */
    public Credentials withCertificate(Path newCertificate, Path newKey) {
        return new Credentials(
                requireCa(), checked("the certificate", newCertificate), checked("the key", newKey), tokenFile);
    }

    /**
     * Returns a copy with a user's token.
     *
     * @param file a text file that contains only the token. White space around it and a byte order mark are ignored.
     * @throws IllegalStateException if this is {@link #NONE}, because a token is never sent without TLS
     */
    public Credentials withTokenFile(Path file) {
        return new Credentials(requireCa(), certificate, key, checked("the token", file));
    }

    /**
     * Returns the credentials that the environment variables {@code TENURE_CA}, {@code TENURE_CERT}, {@code TENURE_KEY}
     * and {@code TENURE_TOKEN_FILE} name, or {@link #NONE} if none is set. An empty variable counts as not set.
     *
     * @throws IllegalArgumentException if a variable is set without another one that it needs
     */
    public static Credentials fromEnvironment() {
        return fromEnvironment(System.getenv());
    }

    static Credentials fromEnvironment(Map<String, String> environment) {
        Path ca = path(environment, "TENURE_CA");
        Path certificate = path(environment, "TENURE_CERT");
        Path key = path(environment, "TENURE_KEY");
        Path tokenFile = path(environment, "TENURE_TOKEN_FILE");
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("TENURE_CERT and TENURE_KEY must be set together, but "
                    + (key == null ? "TENURE_KEY" : "TENURE_CERT") + " is not set");
        }
        if (ca == null && (certificate != null || tokenFile != null)) {
            throw new IllegalArgumentException((tokenFile != null ? "TENURE_TOKEN_FILE" : "TENURE_CERT")
                    + " is used only with TLS; set TENURE_CA to the cluster's ca.pem");
        }
        return ca == null ? NONE : new Credentials(ca, certificate, key, tokenFile);
    }

    private static Path path(Map<String, String> environment, String variable) {
        String name = environment.getOrDefault(variable, "");
        refuseSecret(variable, name);
        try {
            return name.isEmpty() ? null : Path.of(name);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(variable + " is not a valid file name: " + e.getReason());
        }
    }

    private static Path checked(String what, Path file) {
        refuseSecret(
                what,
                Objects.requireNonNull(file, () -> "the file of " + what + " is null")
                        .toString());
        return file;
    }

    /** Rejects a secret that was passed in place of a file name, because later errors would quote it. */
    private static void refuseSecret(String what, String name) {
        if (SECRET.matcher(name).find()) {
            throw new IllegalArgumentException(what + " must be given as the name of a file, not as its contents");
        }
    }

    private Path requireCa() {
        if (ca == null) {
            throw new IllegalStateException("certificates and tokens need TLS; begin with Credentials.trusting(ca)");
        }
        return ca;
    }

    /** Returns the file of the trusted CAs, or empty if the client does not use TLS. */
    public Optional<Path> ca() {
        return Optional.ofNullable(ca);
    }

    /** Returns the file of the client's certificate, if it has one. */
    public Optional<Path> certificate() {
        return Optional.ofNullable(certificate);
    }

    /** Returns the file of the certificate's key, if the client has a certificate. */
    public Optional<Path> key() {
        return Optional.ofNullable(key);
    }

    /** Returns the file of the client's token, if it has one. */
    public Optional<Path> tokenFile() {
        return Optional.ofNullable(tokenFile);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Credentials that
                && Objects.equals(ca, that.ca)
                && Objects.equals(certificate, that.certificate)
                && Objects.equals(key, that.key)
                && Objects.equals(tokenFile, that.tokenFile);
    }

    @Override
    public int hashCode() {
        return Objects.hash(ca, certificate, key, tokenFile);
    }

    /** Returns the names of the files, and never their contents. */
    @Override
    public String toString() {
        return ca == null
                ? "Credentials.NONE"
                : "Credentials[ca=" + ca + (certificate == null ? "" : ", certificate=" + certificate + ", key=" + key)
                        + (tokenFile == null ? "" : ", tokenFile=" + tokenFile) + "]";
    }
}
