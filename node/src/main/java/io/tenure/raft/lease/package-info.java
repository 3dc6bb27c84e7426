/**
 * The rules of leases from {@code docs/internals/lease.md}: what voters promise, how long a leader may rely on that,
 * what the next leader waits for, and the margins for clock drift. {@code io.tenure.raft} decides when to apply them.
 * Confined to the core's thread, except for the immutable types, such as {@link io.tenure.raft.lease.Lease}.
 */
package io.tenure.raft.lease;
