package io.tenure.client;

/**
 * The result of a leadership transfer. The node may already have been the leader.
 *
 * @param leader the ID of the node that is now the leader
 * @param term the Raft term in which it leads
 */
public record TransferResult(int leader, long term) {}
