/** Records who led and held leases when, by watching the inputs and outputs of the Raft core. */
package io.tenure.replica.timeline;
