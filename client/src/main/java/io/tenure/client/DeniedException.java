package io.tenure.client;

/**
 * The request had no effect, because the client lacks a right that it needs, the cluster does not accept the client's
 * credentials, or the client cannot verify the cluster's certificates. The message says which. A retry helps only after
 * the rights or the credentials have changed.
 */
public final class DeniedException extends InvalidRequestException {
    private static final long serialVersionUID = 1L;

    DeniedException(String message, int node, long term) {
        super(message, node, term);
    }
}
