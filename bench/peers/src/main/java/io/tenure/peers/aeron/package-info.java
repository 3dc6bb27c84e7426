/** Runs a replicated map on Aeron Cluster, with fsync enabled. */
package io.tenure.peers.aeron;
