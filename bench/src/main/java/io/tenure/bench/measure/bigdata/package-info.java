/** Measures a cluster with millions of keys. */
package io.tenure.bench.measure.bigdata;
