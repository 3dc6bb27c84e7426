/**
 * The rules of leader leases, as {@code docs/internals/lease.md} argues them: what voters promise, what a leader may make of that, what the next one
 * waits for, and how all of it allows for clocks that are off. Values and arithmetic only; when they apply, {@code io.tenure.raft} says.
 * Confined to the core's thread, but for the immutable {@link io.tenure.raft.lease.Lease}.
 */
package io.tenure.raft.lease;
