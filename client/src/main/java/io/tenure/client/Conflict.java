package io.tenure.client;

/**
 * The reason why a conditional write or an addition changed nothing.
 *
 * @param position the index of the first condition that failed, starting at 0. For an addition that failed, it is the
 *     number of conditions plus the index of that step.
 * @param found the state of the key in question, as a linearizable read would have returned it
 */
public record Conflict(int position, Versioned found) {}
