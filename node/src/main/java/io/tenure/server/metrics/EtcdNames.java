package io.tenure.server.metrics;

import io.tenure.api.etcd.EtcdMeter;
import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.etcd.call.StatusCode;
import io.tenure.storage.disk.ResidentMemory;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The series that only the etcd port serves, because etcd's alerts, dashboards and tools ask for them by name. */
final class EtcdNames {
    /** Tenure has each of these with the prefix {@code tenure_}, and etcd with {@code etcd_}. */
    private static final List<String> SHARED = List.of(
            "server_id",
            "server_has_leader",
            "server_is_leader",
            "server_is_learner",
            "server_leader_changes_seen_total",
            "server_proposals_committed_total",
            "server_proposals_applied_total",
            "server_proposals_pending",
            "server_proposals_failed_total",
            "server_heartbeat_send_failures_total",
            "network_peer_sent_failures_total",
            "network_peer_round_trip_time_seconds",
            "network_client_grpc_received_bytes_total",
            "network_client_grpc_sent_bytes_total",
            "disk_wal_fsync_duration_seconds",
            "mvcc_db_total_size_in_bytes",
            "server_quota_backend_bytes",
            "mvcc_put_total",
            "mvcc_delete_total",
            "mvcc_txn_total",
            "mvcc_range_total");

    private EtcdNames() {}

    static void addTo(MetricText text, EtcdMeter meter) {
        SHARED.forEach(name -> text.copy("tenure_" + name, "etcd_" + name));
        // No space is ever unused, so no alert asks for a defragmentation.
        text.copy("tenure_mvcc_db_total_size_in_bytes", "etcd_mvcc_db_total_size_in_use_in_bytes");
        for (EtcdMethod method : EtcdMethod.values()) {
            method.grpcName().ifPresent(name -> addCalls(text, meter, method, name));
        }
        text.gauge("process_resident_memory_bytes", "The memory that the process occupies.", ResidentMemory.bytes());
    }

    private static void addCalls(MetricText text, EtcdMeter meter, EtcdMethod method, String grpcName) {
        String service = grpcName.substring(0, grpcName.indexOf('/'));
        String name = grpcName.substring(service.length() + 1);
        String type = method.streamsRequests() ? "bidi_stream" : method.streamsResponses() ? "server_stream" : "unary";
        long all = 0;
        for (StatusCode code : StatusCode.values()) {
            long calls = meter.calls(method, code);
            all += calls;
            if (calls > 0 || code == StatusCode.OK) {
                text.counter(
                        "grpc_server_handled",
                        "The calls on the etcd port that have ended.",
                        calls,
                        "grpc_code",
                        nameOf(code),
                        "grpc_method",
                        name,
                        "grpc_service",
                        service,
                        "grpc_type",
                        type);
            }
        }
        if (all > 0 && !method.streamsResponses()) {
            text.histogram(
                    "grpc_server_handling_seconds",
                    "The duration of those calls.",
                    meter.durations(method),
                    "grpc_method",
                    name,
                    "grpc_service",
                    service,
                    "grpc_type",
                    type);
        }
    }

    /** Spells a code as Go does. */
    private static String nameOf(StatusCode code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default ->
                Stream.of(code.name().split("_"))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
        };
    }
}
