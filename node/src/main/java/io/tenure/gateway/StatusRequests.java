package io.tenure.gateway;

import io.tenure.cluster.ClusterView;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.SlowWrite;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.stage.Clock;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Builds the responses to status requests, and records the failures and round trips that clients report in them.
 * Confined to the network thread.
 */
final class StatusRequests {
    private final ClusterView cluster;
    private final ReplicaView replica;
    private final GatewayLimits limits;
    private final Responses responses;
    private final NodeReports reports;
    private final FlightRecorder recorder;
    private final ClientOrigins origins;

    BiConsumer<StatusRequest, NodeStatus.Builder> ports = (request, status) -> {};

    StatusRequests(
            ClusterView cluster,
            ReplicaView replica,
            GatewayLimits limits,
            Responses responses,
            NodeReports reports,
            FlightRecorder recorder) {
        this.cluster = cluster;
        this.replica = replica;
        this.limits = limits;
        this.responses = responses;
        this.reports = reports;
        this.recorder = recorder;
        this.origins = new ClientOrigins(id -> cluster.members().current().has(id));
    }

    ClientReply serve(GatewayClient client, long id, StatusRequest request, boolean isMonitor, Clock clock) {
        // The client's count cannot be verified, so cap it at the requests that one connection can have in flight.
        reports.onFailed(Math.min(Integer.toUnsignedLong(request.getFailedRequests()), limits.ticketsPerClientMax()));
        if (request.getRoundTripsCount() > 0) {
            long reads = request.getForwards() ? 0 : client.reads;
            long writes = request.getForwards() ? 0 : client.writes;
            origins.add(clock.nanoTime(), request.getRoundTripsList(), reads, writes, client.writtenBytes);
            replica.published().placement().clients().set(origins.groups());
            replica.published().placement().writtenBytes().set(origins.writtenBytes());
            client.writtenBytes = 0;
            client.reads = 0;
            client.writes = 0;
        }
        ClientReply.Builder reply =
                request.getBrief() ? responses.briefStatus(id) : fullStatus(id, request, isMonitor, clock);
        clusterIdentity().addTo(reply.getStatusBuilder());
        return reply.build();
    }

    private ClientReply.Builder fullStatus(long id, StatusRequest request, boolean isMonitor, Clock clock) {
        List<SlowWrite> slowWrites = request.getSlowWrites() ? recorder.slowest(clock.nanoTime()) : List.of();
        NodeReport report = request.hasReport() ? reports.report(request.getReport()) : null;
        ClientReply.Builder reply = responses.nodeStatus(id, slowWrites, report, isMonitor);
        if (isMonitor) {
            ports.accept(request, reply.getStatusBuilder());
        }
        return reply;
    }

    long foundingId() {
        return cluster.foundingId();
    }

    ClusterIdentity clusterIdentity() {
        return new ClusterIdentity(
                cluster.clusterId(),
                replica.store().restoredAt(),
                cluster.members().committed().clusterUid(),
                cluster.foundingId());
    }
}
