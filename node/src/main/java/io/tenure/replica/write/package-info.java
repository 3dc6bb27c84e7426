/**
 * The path from the queue of client requests into the Raft core, on the Raft agent's thread. A write passes
 * {@code ClientRequests}, then {@code ClientTransactions} unless it is a plain SET, and then {@code Proposals}. Results
 * and reads wait in {@code PendingRequests}.
 */
package io.tenure.replica.write;
