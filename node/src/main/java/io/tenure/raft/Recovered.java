package io.tenure.raft;

/**
 * What a node starts from, as its journal recovered it: all of it durable.
 *
 * @param commitIndex up to here the log is known committed, and already given to the state machine
 * @param time cluster time as it was noted
 */
public record Recovered(HardState hardState, long commitIndex, RaftLog log, TimeReading time) {
    /** Of a cluster in which no key has had a deadline. */
    public Recovered(HardState hardState, long commitIndex, RaftLog log) {
        this(hardState, commitIndex, log, TimeReading.ZERO);
    }
}
