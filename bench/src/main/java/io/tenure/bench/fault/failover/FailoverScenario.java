package io.tenure.bench.fault.failover;

/** The ways in which a cluster loses or changes its leader. */
public enum FailoverScenario {
    /** The leader is killed, and later restarted with its data. */
    CRASH,
    /** The leader is suspended, so it stops responding without closing its connections. */
    SILENT,
    /** The leader receives SIGTERM, transfers leadership, and is restarted. */
    STOP,
    /** Leadership is moved by request. */
    TRANSFER,
    /** The leader is cut off from the other nodes. */
    PARTITION,
    /** A partition is healed after the isolated leader has been replaced. */
    HEAL,
    /** All nodes are stopped and started again, one after the other. */
    ROLLING;

    /** Whether nodes must be cut off from each other. */
    public boolean needsCuts() {
        return this == PARTITION || this == HEAL;
    }
}
