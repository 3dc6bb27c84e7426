/**
 * The properties that every run must satisfy, and the reference models that they compare the nodes with. To add one,
 * extend {@code Invariant} and register it in {@code InvariantChecker}.
 */
package io.tenure.sim.invariants;
