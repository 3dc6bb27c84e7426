/** Commands that inject faults into real clusters and check the results. */
package io.tenure.bench.fault;
