package io.tenure.gateway;

import io.tenure.model.status.Placement;
import io.tenure.protocol.proto.LayoutForecast;
import io.tenure.protocol.proto.Outlook;
import io.tenure.protocol.proto.Waits;

/** Encodes for clients how suitable each member is as leader. */
final class PlacementCodec {
    private static final long NANOS_PER_MICRO = 1000;

    private PlacementCodec() {}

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
