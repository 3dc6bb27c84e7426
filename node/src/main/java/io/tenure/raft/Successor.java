package io.tenure.raft;

/**
 * A possible target of a leadership transfer.
 *
 * @param isFit whether it has responded recently, has free disk space, and needs no entries from the leader's disk
 * @param matchIndex the last index of the leader's log that is durable on it
 */
public record Successor(int node, boolean isFit, long matchIndex) {}
