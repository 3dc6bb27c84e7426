package io.tenure.server.certs;

import io.tenure.protocol.tls.CertificateName;
import io.tenure.protocol.tls.CertificateName.Role;
import io.tenure.protocol.tls.TlsFileException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A node or client that should have a certificate.
 *
 * @param hosts empty for a client
 */
record Holder(PemPair files, CertificateName name, List<HostName> hosts) {
    /** Returns why the existing files cannot stay as they are, or null if they can. */
    String wrongWithFiles(CertifiedKey ca) {
        if (!files.hasCertificate()) {
            return files.keyFile() + " exists without its certificate";
        }
        try {
            // A missing key is no error, because the operator may have moved it to the machine that uses it.
            return wrongWith(files.hasKey() ? files.load().certificate() : files.certificate(), ca);
        } catch (TlsFileException e) {
            return e.getMessage();
        }
    }

    private String wrongWith(X509Certificate certificate, CertifiedKey ca) {
        List<HostName> present = CertifiedKey.hostNames(certificate);
        List<HostName> missing =
                hosts.stream().filter(host -> !present.contains(host)).toList();
        if (!CertifiedKey.isSigned(certificate, ca)) {
            return files.certificateFile() + " was issued by another CA";
        }
        if (CertifiedKey.expiry(certificate).isBefore(Instant.now())) {
            return files.certificateFile() + " expired at " + CertifiedKey.expiry(certificate);
        }
        return missing.isEmpty() ? null : files.certificateFile() + " is not valid for " + missing.get(0);
    }

    /** Adds the hosts of the existing certificate, so that a renewal cuts off no client. */
    Holder withExistingHosts() {
        Stream<HostName> existing = existing().stream().flatMap(old -> CertifiedKey.hostNames(old).stream());
        return new Holder(
                files, name, Stream.concat(hosts.stream(), existing).distinct().toList());
    }

    Optional<X509Certificate> existing() {
        return files.findCertificate();
    }

    String inWords() {
        return switch (name.role()) {
            case NODE -> hosts.stream().map(HostName::toString).collect(Collectors.joining(", ", "node at ", ""));
            case ROOT -> "administrator";
            case MONITOR -> "monitoring";
            case USER -> "user " + name.user();
        };
    }

    /**
     * Returns the certificate's subject, which is only for display. It is at most 64 characters long, as RFC 5280
     * demands.
     */
    String subject() {
        String common =
                name.role() == Role.USER ? name.user() : name.role().name().toLowerCase(Locale.ROOT);
        return "CN=" + common + ",O=" + name.realm();
    }

    /** Returns the certificate's extensions. A node is a server, and also a client of the other nodes. */
    List<String> extensions() {
        String names = Stream.concat(
                        Stream.of("uri:" + name.toUri()), hosts.stream().map(HostName::forKeytool))
                .collect(Collectors.joining(","));
        return List.of(
                "BasicConstraints:critical=ca:false",
                "KeyUsage:critical=digitalSignature",
                "ExtendedKeyUsage=" + (name.role() == Role.NODE ? "serverAuth,clientAuth" : "clientAuth"),
                "SubjectAlternativeName=" + names);
    }
}
