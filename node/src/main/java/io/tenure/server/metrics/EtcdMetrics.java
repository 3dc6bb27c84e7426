package io.tenure.server.metrics;

import io.tenure.api.etcd.EtcdMeter;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.kv.store.StateMachine;
import java.util.Locale;

/** The metrics of the etcd port. A node without it reports zeros, so that the same alerts fit all nodes. */
final class EtcdMetrics {
    private EtcdMetrics() {}

    static void addTo(MetricText text, EtcdMeter meter, StateMachine store) {
        for (EtcdMethod method : EtcdMethod.values()) {
            for (StatusCode code : StatusCode.values()) {
                long calls = meter.calls(method, code);
                // Most pairs never occur.
                if (calls > 0 || (code == StatusCode.OK && method == EtcdMethod.RANGE)) {
                    text.counter(
                            "tenure_etcd_requests",
                            "The calls on the etcd port that have ended, by method and gRPC status.",
                            calls,
                            "method",
                            method.name().toLowerCase(Locale.ROOT),
                            "code",
                            code.name().toLowerCase(Locale.ROOT));
                }
            }
        }
        text.gauge("tenure_etcd_watches", "The watches on this node's etcd port.", meter.watches());
        text.gauge("tenure_etcd_leases", "The etcd leases of the cluster.", store.leaseCount());
        text.gauge(
                "tenure_etcd_versions_seconds",
                "How far back this node's past revisions reach, at least. It counts from 0 after a start.",
                meter.ringSeconds());
        text.counter(
                "tenure_etcd_versions_missed",
                "Reads and watches that were refused as compacted only because of etcd.versionBytesMax.",
                meter.ringMisses());
    }
}
