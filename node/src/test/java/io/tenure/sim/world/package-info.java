/**
 * The simulated cluster: virtual time, disks, network, processes and clients. {@code World} connects them to the faults
 * and invariants, and {@code Scenario} has the parameters that a seed picks.
 */
package io.tenure.sim.world;
