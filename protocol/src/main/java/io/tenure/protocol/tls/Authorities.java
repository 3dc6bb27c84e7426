package io.tenure.protocol.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.X509TrustManager;

/** The certificates of a CA file. The JDK ignores their dates, so this class checks them. Thread-safe. */
public record Authorities(List<X509Certificate> certificates) {
    /** What the JDK passes to a trust manager in TLS 1.3, which does not tie the key exchange to the certificate. */
    private static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    /** Has a trust manager verify a chain outside of a handshake. */
    public static void verify(X509TrustManager trust, X509Certificate[] chain, boolean isOfServer)
            throws CertificateException {
        if (isOfServer) {
            trust.checkServerTrusted(chain, ANY_KEY_EXCHANGE);
        } else {
            trust.checkClientTrusted(chain, ANY_KEY_EXCHANGE);
        }
    }

    /** Returns "expired at TIME" or "is not valid before TIME", or empty if the certificate is valid now. */
    public static Optional<String> wrongWithDates(X509Certificate certificate) {
        Instant now = Instant.now();
        Instant begin = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (now.isAfter(end)) {
            return Optional.of("expired at " + end);
        }
        return now.isBefore(begin) ? Optional.of("is not valid before " + begin) : Optional.empty();
    }

    /**
     * Checks that a chain, which the JDK has accepted, does not depend on a CA that has expired or is not valid yet.
     */
    public void requireValidNow(X509Certificate[] chain, boolean isOfServer) throws CertificateException {
        List<X509Certificate> valid =
                certificates.stream().filter(Authorities::isValidNow).toList();
        if (valid.size() < certificates.size() && !accept(valid, chain, isOfServer)) {
            throw new CertificateException("its certificate is from a CA that "
                    + issuerOf(List.of(chain))
                            .flatMap(Authorities::wrongWithDates)
                            .orElse("is not valid now")
                    + "; check the clock, update the CA file, or replace that certificate");
        }
    }

    /**
     * Returns the CA that has signed a certificate of the chain. Of several, it prefers one that is valid now, and then
     * the last to expire.
     */
    public Optional<X509Certificate> issuerOf(List<X509Certificate> chain) {
        return certificates.stream()
                .filter(ca -> chain.stream().anyMatch(each -> hasSigned(ca, each)))
                .max(Comparator.comparing(Authorities::isValidNow).thenComparing(X509Certificate::getNotAfter));
    }

    private static boolean isValidNow(X509Certificate certificate) {
        return wrongWithDates(certificate).isEmpty();
    }

    private static boolean accept(List<X509Certificate> trusted, X509Certificate[] chain, boolean isOfServer) {
        if (trusted.isEmpty()) {
            return false;
        }
        try {
            verify(new TlsKeys(trusted, List.of(), null).trust(), chain, isOfServer);
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }

    static boolean hasSigned(X509Certificate ca, X509Certificate certificate) {
        if (!ca.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
            return false;
        }
        try {
            certificate.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
