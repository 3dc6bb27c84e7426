/** Clients of the etcd port that run beside the native ones in fault tests, and the checks of what they have seen. */
package io.tenure.bench.fault.etcd;
