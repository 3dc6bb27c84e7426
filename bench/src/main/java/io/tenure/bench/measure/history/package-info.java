/** Measures reads of the past, and a revert through a leader crash, on node processes. */
package io.tenure.bench.measure.history;
