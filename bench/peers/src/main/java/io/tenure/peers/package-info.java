/** Runs a replicated map on Aeron Cluster, with fsync enabled. The product does not depend on this package. */
package io.tenure.peers;
