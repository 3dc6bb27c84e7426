/** Certificates, tokens, and TLS for outgoing connections. Nodes and the SDK share them. */
package io.tenure.protocol.tls;
