package io.tenure.protocol;

import java.util.Locale;

/** The condition of the link between two members, from best to worst. */
public enum LinkState {
    GOOD(0),
    /** The link carries so much that messages wait in queues. That is no fault by itself. */
    SATURATED(1),
    /** Pings are often late although the link has little traffic, which usually means packet loss. */
    BAD(2),
    /** The link works now, but was cut repeatedly a short time ago. */
    FLAPPING(3),
    /** Pings get no response. The peer may also be down. */
    CUT(4);

    private final int number;

    LinkState(int number) {
        this.number = number;
    }

    /** Returns the number that represents this state in a node's status. */
    public long number() {
        return number;
    }

    /** Returns this state's name in messages, JSON and metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether a leader could serve the peer over this link, however slowly. */
    public boolean reaches() {
        return compareTo(BAD) <= 0;
    }

    public boolean isGood() {
        return compareTo(SATURATED) <= 0;
    }
}
