package io.tenure.client.driver;

import io.netty.channel.Channel;
import io.tenure.client.security.Credentials;
import io.tenure.protocol.tls.Dialer;
import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** A dialer that uses the files of {@link Credentials} as they were when it last read them. It is thread-safe. */
public final class CredentialFiles implements Dialer {
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final int TOKEN_FILE_BYTES_MAX = 4_096;
    private static final String TOKEN = "[A-Za-z0-9_.~+/=-]{1,256}";

    /** A pipe, as in {@code --token-file <(vault read ...)}, can be read only once in a process. */
    private static final Map<Path, String> PIPED_TOKENS = new ConcurrentHashMap<>();

    private final Credentials credentials;
    private List<ByteBuffer> contents;
    private volatile Dialer dialer;

    /**
     * Reads the files of credentials that have a CA.
     *
     * @throws IllegalArgumentException if one cannot be used; the message names the file and the cause
     */
    public CredentialFiles(Credentials credentials) {
        this.credentials = credentials;
        contents = contents();
        try {
            dialer = load();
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

    /** Reads the files again, which blocks. A rotation cannot replace two files at once, so the last valid contents outlast invalid ones. */
    public synchronized void refresh() {
        List<ByteBuffer> now = contents();
        if (!now.equals(contents)) {
            contents = now;
            try {
                dialer = load();
            } catch (TlsFileException e) {
                LoggerFactory.getLogger(CredentialFiles.class)
                        .warn("the client keeps its previous credentials, because {}", e.getMessage());
            }
        }
    }

    /** Modification times would miss a swapped symbolic link, which is how Kubernetes updates a secret. */
    private List<ByteBuffer> contents() {
        return Stream.of(credentials.ca(), credentials.certificate(), credentials.key(), credentials.tokenFile())
                .flatMap(Optional::stream)
                .map(file -> ByteBuffer.wrap(contentsOrNothing(file)))
                .toList();
    }

    private static byte[] contentsOrNothing(Path file) {
        try {
            return Files.isRegularFile(file) ? read(file, FILE_BYTES_MAX) : new byte[0];
        } catch (IOException e) {
            return new byte[0]; // The contents then count as changed, and loading them reports the cause.
        }
    }

    private static byte[] read(Path file, int bytesMax) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(bytesMax);
        }
    }

    private Dialer load() throws TlsFileException {
        String token = credentials.tokenFile().isEmpty()
                ? ""
                : tokenIn(credentials.tokenFile().get());
        Path certificate = credentials.certificate().orElse(null);
        TlsKeys keys = new TlsFiles(
                        credentials.ca().orElseThrow(),
                        certificate,
                        credentials.key().orElse(null))
                .load();
        if (certificate != null) {
            Instant expiry = keys.chain().get(0).getNotAfter().toInstant();
            if (expiry.isBefore(Instant.now())) {
                throw new TlsFileException(
                        certificate + " expired at " + expiry + "; replace it with 'tenure certs --renew'");
            }
        }
        return Dialer.of(keys.clientContext(), token);
    }

    private static String tokenIn(Path file) throws TlsFileException {
        boolean isPipe = Files.exists(file) && !Files.isRegularFile(file);
        String token = isPipe ? PIPED_TOKENS.get(file) : null;
        if (token == null) {
            token = readToken(file);
        }
        if (isPipe) {
            PIPED_TOKENS.put(file, token);
        }
        return token;
    }

    private static String readToken(Path file) throws TlsFileException {
        String name = "the token file " + file;
        String text;
        try {
            text = new String(read(file, TOKEN_FILE_BYTES_MAX), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw new TlsFileException(name + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new TlsFileException(name + " cannot be read: permission denied", e);
        } catch (IOException e) {
            throw new TlsFileException(name + " cannot be read: " + e.getMessage(), e);
        }
        // A token is ASCII, so this also reads UTF-16, in which PowerShell saves redirected output.
        String token = text.replaceFirst("^(\\xEF\\xBB\\xBF|\\xFF\\xFE|\\xFE\\xFF)", "")
                .replace("\0", "")
                .strip();
        if (!token.matches(TOKEN)) {
            throw new TlsFileException(name + (token.isEmpty() ? " is empty" : " has other text than a token")
                    + "; it must contain only the token that 'kv user' has printed");
        }
        return token;
    }
}
