package io.tenure.client;

/**
 * The request had no effect, because it breaks the rule or limit that the message names. Correct it before you send it
 * again.
 */
public sealed class InvalidRequestException extends TenureException
        permits DeniedException, HistoryUnavailableException {
    private static final long serialVersionUID = 1L;

    InvalidRequestException(String message, int node, long term) {
        super(message, node, term, null);
    }
}
