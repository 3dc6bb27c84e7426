/**
 * Creates a certificate authority (CA), and certificates for nodes and clients. {@code CertificateDirectory} is the
 * entry point.
 */
package io.tenure.server.certs;
