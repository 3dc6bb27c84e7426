/**
 * A model checker for the real core at a small scope (docs/internals/lease.md, 13). It tries every order of deliveries,
 * duplicates, losses, timers, disk writes and crashes, and checks the invariants in every state.
 *
 * <p>A state consists of three nodes, the messages in flight and a {@link io.tenure.explore.History}. The effect of an
 * event on a node is computed once ({@link io.tenure.explore.LocalStates}), so the search
 * ({@link io.tenure.explore.Explorer}) only combines IDs. These reductions keep the number of states manageable:
 *
 * <ul>
 *   <li>Node states with the same future behavior are equal ({@link io.tenure.explore.CanonicalForm}).
 *   <li>Messages stay in flight after delivery, so one kind of step covers delivery, duplication and loss.
 *   <li>A state with more messages in flight and more of the scope left covers one with less
 *       ({@link io.tenure.explore.StateSet}).
 *   <li>Messages that can no longer have any effect are dropped.
 *   <li>States that differ only in node IDs are equal.
 *   <li>A crash and its restart are one step, because nothing happens to a node that is down.
 *   <li>Election timers may fire at any time and all pre-votes may be granted, which includes all real behavior.
 * </ul>
 *
 * <p>Not explored are turns with several inputs, evicted entries, snapshots, stalled disks, the leader's disk check,
 * and notifications of lost links.
 */
package io.tenure.explore;
