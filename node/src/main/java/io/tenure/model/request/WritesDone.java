package io.tenure.model.request;

import io.tenure.raft.Output;
import java.util.List;

/** Writes that took effect together, with their tickets and log indexes, and this node's term and leader. */
public record WritesDone(long term, int leader, List<Output.Ready> writes) implements Response {}
