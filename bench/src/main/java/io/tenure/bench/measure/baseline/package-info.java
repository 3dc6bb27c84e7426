/** Measures lower bounds for latency: an echo through the same frames and SDK, and bare fsyncs on the same disk. */
package io.tenure.bench.measure.baseline;
