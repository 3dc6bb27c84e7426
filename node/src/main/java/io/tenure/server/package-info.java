/**
 * The process: event loops, threads, listeners and the heap budget, and the life cycle of the replica that it hosts.
 */
package io.tenure.server;
