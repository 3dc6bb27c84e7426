package io.tenure.api.http.route;

import java.util.Optional;

/** The node that the HTTP port serves and reports on. Any thread may call it. */
public interface NodeView {
    /** Returns the bridge to the replica, or empty while the node starts or repairs its files. */
    Optional<ReplicaBridge> serving();

    boolean isRepairing();

    /** Whether {@code /metrics} needs no identity ({@code security.openMetrics}). */
    boolean hasOpenMetrics();

    /** Returns the current metrics in Prometheus' text format. */
    String metrics();
}
