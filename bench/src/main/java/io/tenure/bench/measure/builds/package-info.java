/** Compares two builds of Tenure in one run, to find out whether a change has made it slower. */
package io.tenure.bench.measure.builds;
