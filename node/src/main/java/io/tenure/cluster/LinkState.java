package io.tenure.cluster;

/** The condition of the link between two members, from best to worst. */
public enum LinkState {
    GOOD,
    /** It carries so much that messages wait in queues. That is no fault, and another leader would not change it. */
    SATURATED,
    /** Pings are often late although it carries little, which usually means packet loss. */
    BAD,
    /** It works now, but was cut repeatedly a short time ago. */
    FLAPPING,
    /** Pings get no response. The peer may also be down. */
    CUT;

    /** Whether a leader could serve the peer over this link, however slowly. */
    public boolean reaches() {
        return compareTo(BAD) <= 0;
    }

    public boolean isGood() {
        return compareTo(SATURATED) <= 0;
    }
}
