/**
 * Injects faults into real node processes under load: signals, and network, file and disk faults, all chosen from a
 * seed. It then checks what the clients saw and what the logs contain.
 */
package io.tenure.bench.fault.chaos;
