package io.tenure.raft;

/** Who has chosen the target of a leadership transfer. The core only passes it on to the target. */
public enum TransferCause {
    /** A shutdown, a removal, a fault or a priority. */
    OTHER,
    OPERATOR,
    LATENCY
}
