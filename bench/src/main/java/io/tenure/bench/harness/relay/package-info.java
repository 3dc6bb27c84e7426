/**
 * An emulated network of TCP relays on this machine. Each direction between two sites has its own delay, jitter,
 * bandwidth and partitions, which can change at run time. It needs no privileges and works with any protocol.
 */
package io.tenure.bench.harness.relay;
