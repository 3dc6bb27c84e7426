package io.tenure.api.http;

import java.util.Optional;

/** The node that an {@link HttpPort} tells of. Any thread. */
public interface Observed {
    /** The way into the node; empty while it starts or repairs its files. */
    Optional<Serving> serving();

    /** Whether it mends damaged files. */
    boolean isRepairing();

    /** As they are now, in Prometheus' text format. */
    String metrics();
}
