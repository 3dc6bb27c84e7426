/**
 * A deterministic simulator of whole clusters. Nodes are wired as in production, but run on a virtual clock, disk and
 * network. The same seed always gives the same run. Each run uses one thread and shares nothing, so seeds can run in
 * parallel.
 *
 * <p>Start reading at {@link io.tenure.sim.Simulation}. The subpackage {@code world} simulates the cluster,
 * {@code faults} disturbs it at random, {@code scripts} disturbs it by hand-written schedules, and {@code invariants}
 * checks every step.
 */
package io.tenure.sim;
