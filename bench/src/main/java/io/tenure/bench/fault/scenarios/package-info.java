/**
 * The six situations by which the assignment is judged, played with real node processes: for a test with short timings,
 * and for a person with those of the assignment.
 */
package io.tenure.bench.fault.scenarios;
