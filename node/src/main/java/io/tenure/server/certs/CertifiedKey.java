package io.tenure.server.certs;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A certificate and its private key. */
record CertifiedKey(X509Certificate certificate, PrivateKey key) {
    private static final int DNS_NAME = 2;
    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    static boolean isSigned(X509Certificate certificate, CertifiedKey ca) {
        try {
            certificate.verify(ca.certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    static Instant expiry(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    static List<String> uris(X509Certificate certificate) {
        return alternativeNames(certificate, URI).toList();
    }

    static List<HostName> hostNames(X509Certificate certificate) {
        return Stream.concat(
                        alternativeNames(certificate, DNS_NAME)
                                .map(name -> new HostName(false, name.toLowerCase(Locale.ROOT))),
                        alternativeNames(certificate, IP_ADDRESS).map(address -> new HostName(true, address)))
                .toList();
    }

    private static Stream<String> alternativeNames(X509Certificate certificate, int type) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? Stream.empty()
                    : names.stream().filter(name -> name.get(0).equals(type)).map(name -> (String) name.get(1));
        } catch (CertificateParsingException e) {
            throw new CertsException(
                    "the certificate " + certificate.getSubjectX500Principal() + " is malformed: " + e.getMessage(), e);
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return certificate.getSubjectX500Principal().toString();
    }
}
