/** Tenure's Redis port beside Redis itself, under one load generator that speaks their protocol. */
package io.tenure.bench.measure.redis;
