package io.tenure.protocol;

/**
 * Why a client and a node do not accept each other.
 *
 * @param reason the explanation, which follows the node's address in a message
 * @param isCertificateFailure whether either side has rejected the other's certificate, which renewed certificates or a
 *     corrected clock can cure. It is false if the node has refused the user or its token
 */
public record Denial(String reason, boolean isCertificateFailure) {}
