/** Loads a cluster that is already running. */
package io.tenure.bench.measure.load;
