/** Tests the ports of running nodes with random and mutated frames. */
package io.tenure.processes.fuzz;
