package io.tenure.client;

/**
 * Why a write did not hold.
 *
 * @param position of the first condition that did not, from 0; the steps count on from the last one, for an addition that had no sum
 * @param found its key, as a linearizable read would have told it
 */
public record Conflict(int position, Versioned found) {}
