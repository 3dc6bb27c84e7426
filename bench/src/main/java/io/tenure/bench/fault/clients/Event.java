package io.tenure.bench.fault.clients;

import java.util.Locale;

/** What the clients go through. In this order, {@link #COLD} restarts the node that {@link #KILL} has left down. */
enum Event {
    /** All clients start at the same instant. It can only be the first event, and replaces the gradual start. */
    START,
    PAUSE,
    KILL,
    COLD,
    ROLLING,
    OUTAGE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
