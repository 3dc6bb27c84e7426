package io.tenure.client;

import io.tenure.client.logic.value.Result;

/**
 * The request had no effect, because the client lacks a right that it needs, the cluster does not accept the client's
 * credentials, or the client cannot verify the cluster's certificates. The message says which. A retry helps only after
 * the rights or the credentials have changed.
 */
public final class DeniedException extends InvalidRequestException {
    private static final long serialVersionUID = 1L;

    /** @serial whether a certificate was rejected */
    private final boolean isCertificateFailure;

    DeniedException(String message, Result.Failed failed) {
        super(message, failed.node(), failed.term());
        isCertificateFailure = failed.cause() == Result.Cause.CERTIFICATE_FAILURE;
    }

    /**
     * Returns whether the client or the nodes did not accept the other side's certificate, for example because it has
     * expired. The same client works again once the certificate files and the clocks are right. It is false if the
     * cluster has refused the user, its token or its rights.
     */
    public boolean isCertificateFailure() {
        return isCertificateFailure;
    }
}
