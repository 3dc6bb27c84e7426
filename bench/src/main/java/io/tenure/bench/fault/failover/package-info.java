/**
 * Measures failovers under load. The leader is repeatedly killed, stopped, suspended, partitioned or replaced while
 * clients write and read. Their waits are measured, and their responses are checked against the logs. A
 * {@link io.tenure.bench.fault.failover.Testbed} hides from the scenarios how the cluster was started.
 */
package io.tenure.bench.fault.failover;
