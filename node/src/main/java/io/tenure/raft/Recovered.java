package io.tenure.raft;

/**
 * The durable state that the journal recovered at boot.
 *
 * @param commitIndex up to here the log is known committed, and already given to the state machine
 * @param time the persisted cluster time
 * @param committed the configuration at {@code commitIndex}; null if that is the founding one
 * @param cached the newest configuration that the node has heard of, which may be ahead of its log; null if there is
 *     none
 */
public record Recovered(
        HardState hardState,
        long commitIndex,
        RaftLog log,
        TimeReading time,
        Configuration committed,
        Configuration cached) {}
