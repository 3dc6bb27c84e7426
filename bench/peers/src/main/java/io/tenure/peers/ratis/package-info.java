/** Runs a replicated map on Apache Ratis. */
package io.tenure.peers.ratis;
