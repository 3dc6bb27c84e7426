/**
 * Compares Tenure with other systems by running the same load on each, alternately, in one run. Nodes and clients are
 * separate processes; each client is a {@link Driver} that a {@link Comparison} controls. The code that starts the
 * other systems is not here, but in {@code peers.jar}.
 */
package io.tenure.bench.measure.compare;
