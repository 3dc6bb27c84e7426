/**
 * TLS of a node: its certificates and their reload, handshakes away from the event loop, and the encryption of
 * connections.
 */
package io.tenure.transport.tls;
