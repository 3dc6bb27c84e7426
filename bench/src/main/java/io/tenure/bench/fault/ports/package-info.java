/** Tests the ports of running nodes: with random and mutated frames, and with HTTP retries while nodes fail. */
package io.tenure.bench.fault.ports;
