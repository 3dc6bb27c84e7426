/**
 * One member of one Raft group: the loop that drives the core, the write path, and the wiring of all stages. A replica
 * starts no thread, opens no port and has no static state, so a process or a simulator can run several.
 */
package io.tenure.replica;
