/**
 * Measures how long requests of each type, at their largest and from many connections, hold the thread that renews the
 * lease.
 */
package io.tenure.bench.measure.stalls;
