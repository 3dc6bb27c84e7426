package io.tenure.api.http.route;

import io.tenure.api.http.HttpPort;
import java.util.Optional;

/** The node that an {@link HttpPort} serves and reports on. Any thread may call it. */
public interface NodeView {
    /** The way into the node; empty while it starts or repairs its files. */
    Optional<ReplicaBridge> serving();

    boolean isRepairing();

    /** Whether {@code /metrics} needs no identity ({@code security.openMetrics}). */
    boolean hasOpenMetrics();

    /** As they are now, in Prometheus' text format. */
    String metrics();
}
