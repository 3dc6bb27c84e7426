/**
 * Compares builds of Tenure, etcd and Aeron Cluster. {@code Suite} has the table of rows, {@code Comparison} measures
 * them in turns, and {@code Report} shows the figures.
 */
package io.tenure.bench.measure.compare;
