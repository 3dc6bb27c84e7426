package io.tenure.api.overview;

import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.ReportRequest;
import io.tenure.protocol.proto.TrafficSample;
import java.util.ArrayList;
import java.util.List;

/**
 * What one member has reported between two of its starts. Immutable.
 *
 * @param startMillis when it started, as Unix time on this node's clock, so that the members' clocks need not agree
 * @param errorMillis how far off {@code startMillis} can be
 * @param report its latest report, with the samples of earlier ones
 * @param isLive whether that report is from the latest poll
 */
record Run(int node, long startMillis, long errorMillis, NodeReport report, boolean isLive) {
    static final int SAMPLES_MAX = 600;

    /** The run of a report that was requested and received at these times. */
    static Run of(int node, NodeReport report, long sentMillis, long receivedMillis) {
        long errorMillis = Math.abs(receivedMillis - sentMillis) / 2 + 1;
        return new Run(node, (sentMillis + receivedMillis) / 2 - report.getUptimeMillis(), errorMillis, report, true);
    }

    /**
     * Merges this report with earlier ones of the same process. The estimated start time changes only for a much better
     * estimate, or after clock drift.
     */
    Run after(Run earlier) {
        List<TrafficSample> samples = new ArrayList<>(earlier.report.getSamplesList());
        samples.addAll(report.getSamplesList());
        NodeReport merged = report.toBuilder()
                .clearSamples()
                .addAllSamples(samples.subList(Math.max(0, samples.size() - SAMPLES_MAX), samples.size()))
                .build();
        boolean moves = 2 * errorMillis < earlier.errorMillis
                || Math.abs(startMillis - earlier.startMillis) > errorMillis + earlier.errorMillis;
        Run timed = moves ? this : earlier;
        return new Run(node, timed.startMillis, timed.errorMillis, merged, true);
    }

    boolean isSameAs(Run other) {
        return node == other.node && report.getRun() == other.report.getRun();
    }

    Run silent() {
        return new Run(node, startMillis, errorMillis, report, false);
    }

    ReportRequest nextRequest() {
        int count = report.getSamplesCount();
        return ReportRequest.newBuilder()
                .setRun(report.getRun())
                .setAfterSecond(count == 0 ? -1 : report.getSamples(count - 1).getSecond())
                .build();
    }

    long lastSeenMillis() {
        return startMillis + report.getUptimeMillis();
    }
}
