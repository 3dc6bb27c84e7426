package io.tenure.raft;

/**
 * A possible target of a leadership transfer.
 *
 * @param isFit whether it can take over now: it responds, is not far behind and, unless the leader is being removed, is
 *     not full
 * @param matchIndex the last index of the leader's log that is durable on that node
 */
public record Successor(int node, boolean isFit, long matchIndex) {}
