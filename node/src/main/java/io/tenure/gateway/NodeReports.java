package io.tenure.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import io.tenure.model.status.DiskSpace;
import io.tenure.model.status.LeadershipHistory;
import io.tenure.model.status.Published;
import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ReportRequest;
import io.tenure.protocol.proto.RoundTrip;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Builds the {@code NodeReport} of a status, from which any member can show the whole cluster. Confined to the network
 * thread.
 */
public final class NodeReports {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Published published;
    private final GatewayMeter meter;
    private final Clock clock;
    private final TrafficHistory traffic = new TrafficHistory();
    private long failed;
    private long transactionsWithoutChange;

    NodeReports(Published published, GatewayMeter meter, Clock clock) {
        this.published = published;
        this.meter = meter;
        this.clock = clock;
    }

    void onWrite(long nanos) {
        traffic.onWrite(nanos);
    }

    /** Counts a transaction that has changed nothing, such as the renewal of a kept key, as a read. */
    void onTransactionWithoutChange() {
        transactionsWithoutChange++;
    }

    /**
     * Counts requests that a client or this node's forwarder has given up on. Attempts that are retried do not count.
     */
    public void onFailed(long requests) {
        failed += requests;
    }

    long failed() {
        return failed;
    }

    /** Records the traffic since the last call, and returns the nanoseconds until the next call is due. */
    public long sampleTraffic() {
        long reads = transactionsWithoutChange;
        for (ReadMode mode : ReadMode.values()) {
            if (mode != ReadMode.UNRECOGNIZED) {
                reads += meter.reads(mode, GatewayMeter.ReadEnd.AT_ONCE)
                        + meter.reads(mode, GatewayMeter.ReadEnd.CONFIRMED);
            }
        }
        long uptimeNanos = clock.nanoTime() - published.leadership().startNanos();
        traffic.sample(uptimeNanos / SECOND_NANOS, reads, failed);
        return SECOND_NANOS - uptimeNanos % SECOND_NANOS;
    }

    /** Whether disk space or memory is so short that writes may be refused. Any thread may call it. */
    public boolean isFull() {
        DiskSpace disk = published.disk();
        return disk.isFull()
                || disk.isScarce()
                || published.status().memory().isNearlyFull()
                || published.shortage().hasLasted();
    }

    NodeReport report(ReportRequest request) {
        long now = clock.nanoTime();
        LeadershipHistory history = published.leadership();
        Lease readLease = published.readLease();
        DiskSpace disk = published.disk();
        NodeReport.Builder report = recordsOf(history)
                .setRun(history.startNanos())
                .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(now - history.startNanos()))
                .setIsFull(isFull())
                .setReadLeaseLeftMillis(
                        readLease == null ? 0 : Math.max(0, TimeUnit.NANOSECONDS.toMillis(readLease.endNanos() - now)))
                .addAllSamples(traffic.after(request.getRun() == history.startNanos() ? request.getAfterSecond() : -1));
        if (!disk.equals(DiskSpace.UNKNOWN)) {
            report.setDiskFreeBytes(disk.usableBytes()).setDiskReservedBytes(disk.reserveBytes() + disk.wayOutBytes());
        }
        published
                .roundTripNanos()
                .forEach((peer, nanos) -> report.addRoundTrips(
                        RoundTrip.newBuilder().setNodeId(peer).setMicros(TimeUnit.NANOSECONDS.toMicros(nanos))));
        return report.build();
    }

    private static NodeReport.Builder recordsOf(LeadershipHistory history) {
        try {
            return NodeReport.newBuilder().mergeFrom(history.records());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the Raft agent has published invalid records", e);
        }
    }
}
