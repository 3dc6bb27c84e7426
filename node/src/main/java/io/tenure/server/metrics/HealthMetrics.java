package io.tenure.server.metrics;

import io.tenure.model.status.OwnHealth;
import io.tenure.protocol.LinkState;

/** The metrics that name a faulty link or a slow disk. */
final class HealthMetrics {
    private HealthMetrics() {}

    static void addTo(MetricText text, OwnHealth health) {
        text.gauge(
                "tenure_disk_slow",
                "1 if fsyncs take over 250 ms, and over four times as long as on the fastest voter, otherwise 0.",
                health.isDiskSlow() ? 1 : 0);
        for (OwnHealth.Link link : health.links()) {
            String to = Integer.toString(link.peer());
            for (LinkState state : LinkState.values()) {
                text.gauge(
                        "tenure_network_peer_link_state",
                        "1 for the present state of the link to a peer, and 0 for the other states.",
                        state.number() == link.state() ? 1 : 0,
                        "To",
                        to,
                        "state",
                        state.label());
            }
            text.gauge(
                    "tenure_network_peer_traffic_bytes",
                    "The bytes that were sent to a peer and received from it in the last second.",
                    link.bytesPerSecond(),
                    "To",
                    to);
            text.gauge(
                    "tenure_network_peer_queued_bytes",
                    "The bytes for a peer that the kernel has not accepted yet.",
                    link.queuedBytes(),
                    "To",
                    to);
        }
    }
}
