package io.tenure.client;

/**
 * The request had no effect, and repeating it unchanged does not help. Usually it breaks the rule or limit that the
 * message names. The subclasses report the other causes.
 */
public sealed class InvalidRequestException extends TenureException
        permits CallInterruptedException, DeniedException, HistoryUnavailableException {
    private static final long serialVersionUID = 1L;

    InvalidRequestException(String message, int node, long term) {
        super(message, node, term, null);
    }
}
