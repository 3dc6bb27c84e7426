package io.tenure.transport.tls;

import io.tenure.protocol.tls.CertificateName;
import java.util.Optional;

/**
 * The event that ends the handshake of an accepted connection. It comes before the first decrypted bytes.
 *
 * @param name the name in the client's verified certificate; empty if it has shown none
 */
public record TlsEstablished(Optional<CertificateName> name) {}
