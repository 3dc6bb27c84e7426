package io.tenure.server.certs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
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
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files {@code NAME.pem} and {@code NAME.key} of a directory: a certificate, and its unencrypted PKCS#8 key. */
record PemPair(Path directory, String name) {
    private static final int FILE_BYTES_MAX = 1 << 20;
    private static final Pattern KEY = Pattern.compile("-----BEGIN PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");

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

    /** Returns the certificates of the file, or none if it contains something else. */
    List<X509Certificate> certificates() {
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(read(certificateFile())))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException e) {
            return List.of();
        }
    }

    /** Returns the key with its certificate, or empty if the files contain no such pair. */
    Optional<CertifiedKey> load() {
        Matcher pem = KEY.matcher(new String(read(keyFile()), ISO_8859_1));
        return pem.find()
                ? certificates().stream()
                        .flatMap(certificate -> withKey(certificate, pem.group(1)).stream())
                        .findFirst()
                : Optional.empty();
    }

    private static Optional<CertifiedKey> withKey(X509Certificate certificate, String base64) {
        try {
            PKCS8EncodedKeySpec encoded =
                    new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(base64));
            KeyFactory factory =
                    KeyFactory.getInstance(certificate.getPublicKey().getAlgorithm());
            return Optional.of(new CertifiedKey(certificate, factory.generatePrivate(encoded)))
                    .filter(CertifiedKey::matches);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(FILE_BYTES_MAX);
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    /** Each file appears complete or not at all, so a node that reloads it never sees a part. */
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
