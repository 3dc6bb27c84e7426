package io.tenure.bench.fault.clients;

import java.util.Locale;

/** What the clients go through. In this order, {@link #COLD} restarts the node that {@link #KILL} has left down. */
enum Event {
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
