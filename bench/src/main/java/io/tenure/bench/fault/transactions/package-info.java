/** Runs counters, locks, transactions and compare-and-set on real processes, and checks the clients' results. */
package io.tenure.bench.fault.transactions;
