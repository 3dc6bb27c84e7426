package io.tenure.gateway;

import io.tenure.model.status.OwnHealth;
import io.tenure.model.status.Placement;
import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.proto.LayoutForecast;
import io.tenure.protocol.proto.Outlook;
import io.tenure.protocol.proto.Waits;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes for clients how suitable each member is as leader. */
final class PlacementCodec {
    private static final long NANOS_PER_MICRO = 1000;

    private PlacementCodec() {}

    /** The status numbers that {@link HealthFindings} reads, in a new map. */
    static SortedMap<String, Long> numbersOf(OwnHealth health) {
        SortedMap<String, Long> numbers = new TreeMap<>();
        numbers.put(HealthFindings.DISK_SLOW, health.isDiskSlow() ? 1L : 0L);
        numbers.put(HealthFindings.FSYNC_MICROS, health.fsyncNanos() < 0 ? -1 : health.fsyncNanos() / NANOS_PER_MICRO);
        for (OwnHealth.Link link : health.links()) {
            numbers.put(HealthFindings.stateName(link.peer()), link.state());
            numbers.put(HealthFindings.rateName(link.peer()), link.bytesPerSecond());
        }
        return numbers;
    }

    static io.tenure.protocol.proto.Placement encode(Placement placement) {
        io.tenure.protocol.proto.Placement.Builder encoded = io.tenure.protocol.proto.Placement.newBuilder()
                .setReads(placement.reads())
                .setWrites(placement.writes())
                .setEarlyCommit(placement.earlyCommit());
        placement.layouts().forEach(layout -> encoded.addLayouts(encode(layout)));
        for (Placement.Outlook each : placement.outlooks()) {
            Outlook.Builder outlook = Outlook.newBuilder()
                    .setNodeId(each.node())
                    .setRegion(each.region() == null ? "" : each.region())
                    .setRank(each.rank())
                    .setFit(each.isFit());
            if (each.waits() != null) {
                outlook.setWaits(encode(each.waits()));
            }
            encoded.addOutlooks(outlook);
        }
        return encoded.build();
    }

    private static Waits encode(Placement.Waits waits) {
        return Waits.newBuilder()
                .setReadMeanMicros(waits.readMeanNanos() / NANOS_PER_MICRO)
                .setReadP99Micros(waits.readP99Nanos() / NANOS_PER_MICRO)
                .setWriteMeanMicros(waits.writeMeanNanos() / NANOS_PER_MICRO)
                .setWriteP99Micros(waits.writeP99Nanos() / NANOS_PER_MICRO)
                .build();
    }

    private static LayoutForecast encode(Placement.LayoutForecast layout) {
        LayoutForecast.Builder encoded = LayoutForecast.newBuilder()
                .setName(layout.name())
                .setKeys(layout.keys())
                .setReadWaitMicrosMax(layout.readWaitNanosMax() / NANOS_PER_MICRO);
        for (Placement.Latency each : layout.latencies()) {
            encoded.addLatencies(LayoutForecast.Latency.newBuilder()
                    .setNodeId(each.node())
                    .setReadMicros(each.readNanos() / NANOS_PER_MICRO)
                    .setWriteMicros(each.writeNanos() / NANOS_PER_MICRO));
        }
        return encoded.build();
    }
}
