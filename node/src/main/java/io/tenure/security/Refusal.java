package io.tenure.security;

/**
 * Why a request is refused.
 *
 * @param isUnauthenticated whether the caller has no valid identity (HTTP 401), rather than too few rights (HTTP 403)
 * @param reason a sentence for the caller, without values or secrets
 */
public record Refusal(boolean isUnauthenticated, String reason) {}
