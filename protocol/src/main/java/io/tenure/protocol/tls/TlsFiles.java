package io.tenure.protocol.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The PEM files of one side of a TLS connection.
 *
 * @param ca one or more trusted certificates
 * @param certificate this side's certificate, followed by any intermediate ones; null for a client without one
 * @param key its unencrypted key in PKCS#8; null if {@code certificate} is
 */
public record TlsFiles(Path ca, Path certificate, Path key) {
    private static final int FILE_BYTES_MAX = 1 << 20;

    /** Reads the files, and checks that the key belongs to the certificate. It blocks. */
    public TlsKeys load() throws TlsFileException {
        List<X509Certificate> authorities = readCertificates(ca);
        if (certificate == null) {
            return new TlsKeys(authorities, List.of(), null);
        }
        List<X509Certificate> chain = readCertificates(certificate);
        return new TlsKeys(authorities, chain, readKey(chain.get(0)));
    }

    /** Returns the certificates in a PEM file, at least one. */
    public static List<X509Certificate> readCertificates(Path file) throws TlsFileException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (byte[] block : blocks(read(file), "CERTIFICATE")) {
                certificates.add((X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block)));
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new TlsFileException(file + " has a damaged or incomplete certificate; copy the file again", e);
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(
                    file + " has no certificate; it must be a PEM file with a line -----BEGIN CERTIFICATE-----");
        }
        return List.copyOf(certificates);
    }

    private PrivateKey readKey(X509Certificate owner) throws TlsFileException {
        String text = read(key);
        try {
            List<byte[]> blocks = blocks(text, "PRIVATE KEY");
            if (blocks.isEmpty()) {
                throw new TlsFileException(key + whyNoKey(text));
            }
            PrivateKey found = KeyFactory.getInstance(owner.getPublicKey().getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(blocks.get(0)));
            if (!belongsTo(found, owner)) {
                throw new TlsFileException(
                        key + " is not the key of " + certificate + "; use the two files that were issued together");
            }
            return found;
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new TlsFileException(
                    key + " is damaged, or is not the key of " + certificate
                            + "; use the two files that were issued together",
                    e);
        }
    }

    private String whyNoKey(String text) {
        String convert = " with \"openssl pkcs8 -topk8 -nocrypt -in " + key + " -out NEW.key\"";
        if (text.contains("ENCRYPTED")) {
            return " is encrypted; decrypt it" + convert;
        }
        if (text.contains("BEGIN RSA PRIVATE KEY") || text.contains("BEGIN EC PRIVATE KEY")) {
            return " is in PKCS#1 or SEC1 format, but PKCS#8 is needed; convert it" + convert
                    + ", or set privateKey.encoding: PKCS8 in cert-manager";
        }
        return " has no key; it must be a PEM file with a line -----BEGIN PRIVATE KEY-----";
    }

    private static boolean belongsTo(PrivateKey key, X509Certificate certificate) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "RSA" -> "SHA256withRSA";
                    default -> key.getAlgorithm();
                });
        byte[] message = certificate.getEncoded();
        signature.initSign(key);
        signature.update(message);
        byte[] signed = signature.sign();
        signature.initVerify(certificate.getPublicKey());
        signature.update(message);
        return signature.verify(signed);
    }

    /** Throws {@link IllegalArgumentException} if a block is cut off or is not Base64. */
    private static List<byte[]> blocks(String text, String label) {
        List<byte[]> blocks = new ArrayList<>();
        Matcher block = Pattern.compile("-----BEGIN " + label + "-----([^-]*+)(-----END " + label + "-----)?")
                .matcher(text);
        while (block.find()) {
            if (block.group(2) == null) {
                throw new IllegalArgumentException("a PEM block has no end");
            }
            blocks.add(Base64.getDecoder().decode(block.group(1).replaceAll("\\s", "")));
        }
        return blocks;
    }

    private static String read(Path file) throws TlsFileException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new TlsFileException(
                        file + " is larger than 1 MiB, so it is not a PEM file of certificates or a key");
            }
            // PEM is ASCII, so this also reads a file that Windows has saved as UTF-16.
            return new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", "");
        } catch (NoSuchFileException e) {
            throw new TlsFileException(file + " does not exist", e);
        } catch (AccessDeniedException e) {
            throw new TlsFileException(
                    file + " cannot be read by user " + System.getProperty("user.name") + ": permission denied", e);
        } catch (IOException e) {
            throw new TlsFileException(file + " cannot be read: " + e.getMessage(), e);
        }
    }
}
