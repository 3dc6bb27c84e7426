/**
 * Runs the six scenarios of the course assignment on real node processes: with short timings in tests, and with the
 * assignment's timings for a demonstration.
 */
package io.tenure.bench.fault.scenarios;
