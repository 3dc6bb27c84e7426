/** Fuzzes the ports of running nodes with random and mutated frames, and then checks the nodes' health. */
package io.tenure.bench.fault.ports;
