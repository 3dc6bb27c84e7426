/** Compares Tenure's Redis port with Redis itself, using the same RESP load generator for both. */
package io.tenure.bench.measure.redis;
