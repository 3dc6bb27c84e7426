/** Runs a replicated map on SOFAJRaft, with the library's own transport. */
package io.tenure.peers.jraft;
