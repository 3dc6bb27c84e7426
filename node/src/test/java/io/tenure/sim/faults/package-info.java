/**
 * Random faults and operator actions. {@code Nemesis} injects partitions, crashes, pauses and disk faults, and the
 * other classes add one kind of disturbance each. All randomness comes from the seed.
 */
package io.tenure.sim.faults;
