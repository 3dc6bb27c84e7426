package io.tenure.server.certs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.tenure.protocol.tls.TlsFileException;
import io.tenure.protocol.tls.TlsFiles;
import io.tenure.protocol.tls.TlsKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Comparator;
import java.util.Optional;

/** The files {@code NAME.pem} and {@code NAME.key} of a directory: a certificate, and its unencrypted key. */
record PemPair(Path directory, String name) {
    Path certificateFile() {
        return directory.resolve(name + ".pem");
    }

    Path keyFile() {
        return directory.resolve(name + ".key");
    }

    boolean hasCertificate() {
        return Files.exists(certificateFile(), LinkOption.NOFOLLOW_LINKS);
    }

    boolean hasKey() {
        return Files.exists(keyFile(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns the holder's own certificate, wherever the file has it among those of CAs. */
    X509Certificate certificate() throws TlsFileException {
        return TlsFiles.readCertificates(certificateFile()).stream()
                .min(Comparator.comparingInt(X509Certificate::getBasicConstraints))
                .orElseThrow();
    }

    /** Like {@link #certificate}, but returns empty if the file is missing or contains something else. */
    Optional<X509Certificate> findCertificate() {
        try {
            return Files.isRegularFile(certificateFile()) ? Optional.of(certificate()) : Optional.empty();
        } catch (TlsFileException e) {
            if (e.getCause() instanceof IOException) {
                throw new CertsException(e.getMessage(), e);
            }
            return Optional.empty();
        }
    }

    /** Returns the key with its certificate. */
    CertifiedKey load() throws TlsFileException {
        TlsKeys keys = new TlsFiles(certificateFile(), certificateFile(), keyFile()).load();
        return new CertifiedKey(keys.chain().get(0), keys.key());
    }

    /**
     * Writes the certificate and the key. Each file appears complete or not at all, so a node that reloads it never
     * sees a part.
     */
    void save(CertifiedKey pair, boolean replaces) {
        try {
            write(keyFile(), pem("PRIVATE KEY", pair.key().getEncoded()), "rw-------", replaces);
            write(certificateFile(), pem("CERTIFICATE", pair.certificate().getEncoded()), "rw-r--r--", replaces);
        } catch (CertificateException e) {
            throw new CertsException("cannot encode " + certificateFile() + ": " + e.getMessage(), e);
        }
    }

    private static String pem(String label, byte[] encoded) {
        String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(encoded);
        return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
    }

    private void write(Path file, String text, String permissions, boolean replaces) {
        try {
            Path temporary = Files.createTempFile(directory, ".certs", ".tmp"); // Only its owner can read it.
            try {
                try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(ISO_8859_1));
                    while (bytes.hasRemaining()) {
                        channel.write(bytes);
                    }
                    channel.force(true);
                }
                if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(permissions));
                }
                Files.move(
                        temporary,
                        file,
                        replaces ? new CopyOption[] {StandardCopyOption.ATOMIC_MOVE} : new CopyOption[0]);
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    static CertsException failure(String verb, Path file, IOException cause) {
        String reason = cause instanceof AccessDeniedException
                ? "permission denied"
                : cause instanceof FileAlreadyExistsException ? "a file of this name exists" : cause.toString();
        return new CertsException("cannot " + verb + " " + file + ": " + reason, cause);
    }
}
