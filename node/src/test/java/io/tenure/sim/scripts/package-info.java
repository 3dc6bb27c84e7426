/**
 * Hand-written schedules for situations that random faults rarely produce. {@code Script} lists them all, and
 * {@code ScriptedCluster} has their common steps.
 */
package io.tenure.sim.scripts;
