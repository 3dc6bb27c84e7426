/** Counters, locks, transactions and compare-and-set on real processes, and the checks of what their clients were told. */
package io.tenure.bench.fault.transactions;
