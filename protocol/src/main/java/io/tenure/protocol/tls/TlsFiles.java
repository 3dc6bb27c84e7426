package io.tenure.protocol.tls;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The files of one side of a TLS connection, in PEM or DER. Each has at most 1 MiB. A pipe is read only once in a
 * process.
 *
 * @param ca one or more trusted certificates
 * @param certificate this side's certificate and any intermediate ones, in any order; null for a client without one
 * @param key its unencrypted key in PKCS#8, PKCS#1 or SEC1; null if {@code certificate} is
 */
public record TlsFiles(Path ca, Path certificate, Path key) {
    private static final Pattern ENCRYPTED = Pattern.compile("BEGIN ENCRYPTED|Proc-Type: *4,ENCRYPTED");

    /** Reads the files, and checks that the key belongs to the certificate. It blocks. */
    public TlsKeys load() throws TlsFileException {
        List<X509Certificate> authorities = readCertificates(ca);
        if (certificate == null) {
            return new TlsKeys(authorities, List.of(), null);
        }
        List<X509Certificate> certificates = readCertificates(certificate);
        byte[] encoded = readKey();
        boolean isKey = false;
        for (X509Certificate each : likelyOwnerFirst(certificates)) {
            Optional<PrivateKey> decoded = PrivateKeys.decode(encoded, each.getPublicKey());
            isKey |= decoded.isPresent();
            if (decoded.isPresent() && matches(decoded.get(), each.getPublicKey())) {
                return new TlsKeys(authorities, chainOf(each, certificates), decoded.get());
            }
        }
        throw new TlsFileException(key + (isKey ? "" : " is damaged, or") + " is not the key of " + certificate
                + "; use the two files that were issued together");
    }

    /** Returns the certificates in a file, at least one. It may also be a PKCS#7 bundle. */
    public static List<X509Certificate> readCertificates(Path file) throws TlsFileException {
        List<X509Certificate> certificates = new ArrayList<>();
        CredentialFile contents = CredentialFile.read(file);
        // OpenSSL appends trust settings to a TRUSTED CERTIFICATE, which must not be parsed as further certificates.
        boolean hasTrailers = contents.text().contains("BEGIN TRUSTED CERTIFICATE");
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (byte[] block : contents.blocks("(TRUSTED |X509 )?CERTIFICATE|PKCS7", "certificate")) {
                InputStream in = new ByteArrayInputStream(block);
                for (var each :
                        hasTrailers ? List.of(factory.generateCertificate(in)) : factory.generateCertificates(in)) {
                    certificates.add((X509Certificate) each);
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new TlsFileException(file + " has " + whyUnreadable(e), e);
        }
        if (certificates.isEmpty()) {
            throw new TlsFileException(file + " has no certificate; copy the file again");
        }
        return List.copyOf(certificates);
    }

    /** Go and OpenSSL accept missing names that RFC 5280 forbids. The JDK tells those apart only by its message. */
    private static String whyUnreadable(Exception failure) {
        String message = String.valueOf(failure.getMessage());
        if (message.contains("Empty issuer DN")) {
            return "a certificate whose CA has no name, which Java cannot read; issue the CA with a common name (commonName in cert-manager), and then its certificates";
        }
        if (message.contains("subject field is empty") || message.contains("Empty subject DN")) {
            return "a certificate without a subject, which Java reads only if it has alternative names that are marked critical; issue it with a common name";
        }
        return "a damaged or incomplete certificate; copy the file again";
    }

    private byte[] readKey() throws TlsFileException {
        CredentialFile contents = CredentialFile.read(key);
        if (ENCRYPTED.matcher(contents.text()).find()) {
            throw new TlsFileException(key + " is encrypted; decrypt it with \"openssl pkcs8 -topk8 -nocrypt -in " + key
                    + " -out NEW.key\"");
        }
        try {
            return contents.blocks("(RSA |EC )?PRIVATE KEY", "key").get(0);
        } catch (IllegalArgumentException e) {
            throw new TlsFileException(key + " is damaged or incomplete; copy the file again", e);
        }
    }

    /**
     * Sorts the certificates so that this side's own is likely to be first. CAs come last. A certificate that was
     * renewed with the same key comes before its predecessor.
     */
    private static List<X509Certificate> likelyOwnerFirst(List<X509Certificate> certificates) {
        return certificates.stream()
                .sorted(Comparator.comparing((X509Certificate each) -> each.getBasicConstraints() >= 0)
                        .thenComparing(X509Certificate::getNotAfter, Comparator.reverseOrder()))
                .toList();
    }

    private boolean matches(PrivateKey found, PublicKey certified) throws TlsFileException {
        String unusable =
                certificate + " has a key of the type " + PrivateKeys.typeOf(certified) + ", and Java cannot use " + key
                        + " for TLS 1.3; issue it with an RSA, P-256, P-384, P-521 or Ed25519 key";
        if (!PrivateKeys.hasTlsType(certified)) {
            throw new TlsFileException(unusable);
        }
        try {
            return PrivateKeys.matches(found, certified);
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(unusable, e);
        }
    }

    /**
     * Builds the chain that starts at {@code own}. The JDK needs each certificate to be followed by its issuer, and
     * accepts no others in between.
     */
    private static List<X509Certificate> chainOf(X509Certificate own, List<X509Certificate> certificates) {
        List<X509Certificate> chain = new ArrayList<>();
        Optional<X509Certificate> next = Optional.of(own);
        while (next.isPresent()) {
            X509Certificate last = next.get();
            chain.add(last);
            if (Authorities.hasSigned(last, last)) {
                break;
            }
            List<X509Certificate> named = certificates.stream()
                    .filter(each -> each.getSubjectX500Principal().equals(last.getIssuerX500Principal())
                            && !chain.contains(each))
                    .toList();
            // If no certificate with the issuer's name signed this one, keep the first anyway, so that the validation
            // error can describe it.
            next = new Authorities(named)
                    .issuerOf(List.of(last))
                    .or(() -> named.stream().findFirst());
        }
        return List.copyOf(chain);
    }
}
