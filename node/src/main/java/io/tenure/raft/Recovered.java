package io.tenure.raft;

/**
 * What a node starts from, as its journal recovered it: all of it durable.
 *
 * @param commitIndex up to here the log is known committed, and already given to the state machine
 * @param time cluster time as it was noted
 * @param committed the configuration at {@code commitIndex}; null if that is the founding one
 * @param cached the newest configuration that the node has heard of, which may be ahead of its log; null if there is none
 */
public record Recovered(
        HardState hardState,
        long commitIndex,
        RaftLog log,
        TimeReading time,
        Configuration committed,
        Configuration cached) {
    /** Of a cluster that has its founding members, and in which no key has had a deadline. */
    public Recovered(HardState hardState, long commitIndex, RaftLog log) {
        this(hardState, commitIndex, log, TimeReading.ZERO, null, null);
    }
}
