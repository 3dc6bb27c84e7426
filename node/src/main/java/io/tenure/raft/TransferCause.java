package io.tenure.raft;

/** Who has chosen the target of a leadership transfer. The core only passes it on to the target. */
public enum TransferCause {
    /** A shutdown, a removal, a priority, or any fault but packet loss. */
    OTHER,
    OPERATOR,
    /** The forecast of latency, or links that delay packets. */
    LATENCY
}
