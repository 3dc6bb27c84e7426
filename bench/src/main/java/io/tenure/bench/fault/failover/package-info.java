/**
 * Measures failovers under load. The leader is repeatedly killed, stopped, suspended, partitioned or replaced while
 * clients write and read. Their waits are measured, and their responses are checked against the logs.
 */
package io.tenure.bench.fault.failover;
