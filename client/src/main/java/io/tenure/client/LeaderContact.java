package io.tenure.client;

import java.time.Instant;

/**
 * Whether a client is in contact with a leader, as {@link TenureClient#leaderContact} reports it.
 *
 * @param since when the contact began or ended, or when the client was created if it has never had any
 * @param cause why the client is not in contact, for people to read; empty if it is
 */
public record LeaderContact(boolean isInContact, Instant since, String cause) {}
