package io.tenure.transport.tls;

import io.tenure.protocol.tls.CertificateName;
import java.security.cert.X509Certificate;
import java.util.Optional;

/**
 * The event that ends the handshake of an accepted connection. It comes before the first decrypted bytes.
 *
 * @param certificate the client's verified certificate; empty if it has shown none
 * @param hasDefaultUser whether {@code security.etcdUser} applies to that certificate
 */
public record TlsEstablished(Optional<X509Certificate> certificate, boolean hasDefaultUser) {
    public Optional<CertificateName> name() {
        return certificate.flatMap(CertificateName::of);
    }

    /** The common name of a certificate that names no role, which only the etcd port accepts. It may be empty text. */
    public Optional<String> commonName() {
        return certificate
                .filter(shown -> name().isEmpty())
                .map(shown -> EtcdTls.commonNameOf(shown).orElse(""));
    }
}
