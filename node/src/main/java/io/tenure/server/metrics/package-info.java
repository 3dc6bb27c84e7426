/** Metrics in the Prometheus text format. */
package io.tenure.server.metrics;
