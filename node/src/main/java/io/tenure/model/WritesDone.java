package io.tenure.model;

import io.tenure.raft.Output;
import java.util.List;

/**
 * Writes that took effect together.
 *
 * @param term term of the node that tells
 * @param leader leader of that term as far as known
 * @param writes their tickets, and where they stand in the log
 */
public record WritesDone(long term, int leader, List<Output.Ready> writes) implements Response {}
