package io.tenure.client.driver;

import io.netty.channel.Channel;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.tls.CredentialFile;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A dialer that uses the files of {@link Credentials} as they were when it last read them. It is thread-safe. */
public final class CredentialFiles implements Dialer {
    private static final String TOKEN = "[A-Za-z0-9_.~+/=-]{1,256}";

    private final Credentials credentials;
    private final InstantSource clock;
    private List<String> contents;
    private boolean areContentsRefused;
    /** When the certificate in use expires. It is {@link Instant#MAX} without one, and once that is handled. */
    private Instant expiry = Instant.MAX;

    private TlsKeys keys;
    private volatile Dialer dialer;
    private volatile int version;

    /**
     * Reads the files of credentials that have a CA.
     *
     * @throws IllegalArgumentException if one cannot be used; the message names the file and the cause
     */
    public CredentialFiles(Credentials credentials) {
        this(credentials, InstantSource.system());
    }

    CredentialFiles(Credentials credentials, InstantSource clock) {
        this.credentials = credentials;
        this.clock = clock;
        contents = contents();
        try {
            load();
        } catch (TlsFileException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Returns a dialer for the present contents of the files, and throws as the constructor does. */
    public static Dialer dialerOf(Credentials credentials) {
        return credentials.ca().isEmpty() ? Dialer.PLAINTEXT : new CredentialFiles(credentials);
    }

    @Override
    public void secure(Channel channel, InetSocketAddress address) {
        dialer.secure(channel, address);
    }

    @Override
    public String token() {
        return dialer.token();
    }

    /** Returns how often {@link #refresh} has taken new credentials, or found the certificate expired. */
    public int version() {
        return version;
    }

    /**
     * Reads the files again, which blocks. A rotation cannot replace two files at once, so the previous credentials are
     * kept while the files are invalid. Refused files are tried again, because the clock may have been wrong.
     */
    public synchronized void refresh() {
        if (expiry.isBefore(clock.instant())) {
            forgetSessions();
        }
        List<String> now = contents();
        boolean haveChanged = !now.equals(contents);
        if (haveChanged || areContentsRefused) {
            contents = now;
            try {
                load();
                areContentsRefused = false;
                version++;
            } catch (TlsFileException e) {
                areContentsRefused = true;
                if (haveChanged) {
                    new ClientLog(CredentialFiles.class)
                            .warn("the client keeps its previous credentials, because {}", e.getMessage());
                }
            }
        }
    }

    /** A node can only close a resumed TLS session whose certificate has expired. A full handshake gets a denial. */
    private synchronized void forgetSessions() {
        expiry = Instant.MAX;
        try {
            dialer = Dialer.of(keys.clientContext(), dialer.token());
        } catch (TlsFileException e) {
            throw new IllegalStateException("these keys have worked before", e);
        }
        version++;
    }

    /**
     * Reads the files to detect changes. Modification times would miss a swapped symbolic link, which is how Kubernetes
     * updates a secret.
     */
    private List<String> contents() {
        return Stream.of(credentials.ca(), credentials.certificate(), credentials.key(), credentials.tokenFile())
                .flatMap(Optional::stream)
                .map(CredentialFiles::contentsOrNothing)
                .toList();
    }

    private static String contentsOrNothing(Path file) {
        try {
            return Files.isRegularFile(file) ? CredentialFile.read(file).text() : "";
        } catch (TlsFileException e) {
            return ""; // The contents then count as changed, and loading them reports the cause.
        }
    }

    private void load() throws TlsFileException {
        String token = credentials.tokenFile().isEmpty()
                ? ""
                : tokenIn(credentials.tokenFile().get());
        Path certificate = credentials.certificate().orElse(null);
        TlsKeys loaded = new TlsFiles(
                        credentials.ca().orElseThrow(),
                        certificate,
                        credentials.key().orElse(null))
                .load();
        Instant notAfter = certificate == null
                ? Instant.MAX
                : loaded.chain().get(0).getNotAfter().toInstant();
        if (notAfter.isBefore(clock.instant())) {
            throw new TlsFileException(
                    certificate + " expired at " + notAfter + "; replace it with 'tenure certs --renew'");
        }
        dialer = Dialer.of(loaded.clientContext(), token);
        keys = loaded;
        expiry = notAfter;
    }

    private static String tokenIn(Path file) throws TlsFileException {
        String token;
        try {
            token = CredentialFile.read(file).text().strip();
        } catch (TlsFileException e) {
            throw new TlsFileException("the token file " + e.getMessage(), e);
        }
        if (!token.matches(TOKEN)) {
            throw new TlsFileException(
                    "the token file " + file + (token.isEmpty() ? " is empty" : " has other text than a token")
                            + "; it must contain only the token that 'kv user' has printed");
        }
        return token;
    }
}
