/** Commands that measure throughput, latency and resource use. */
package io.tenure.bench.measure;
