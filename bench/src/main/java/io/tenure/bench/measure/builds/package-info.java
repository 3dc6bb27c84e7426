/** Compares two clusters in one run, to find out whether a change or TLS makes Tenure slower. */
package io.tenure.bench.measure.builds;
