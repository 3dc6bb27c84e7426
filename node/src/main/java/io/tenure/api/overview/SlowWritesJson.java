package io.tenure.api.overview;

import io.tenure.protocol.proto.SlowWrite;
import java.util.Comparator;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** Writes the slowest recent writes of all members. */
final class SlowWritesJson {
    private static final int WRITES_MAX = 20;

    private record Served(int node, SlowWrite write) {
        long totalMicros() {
            return write.getQueueMicros() + write.getCommitMicros() + write.getApplyMicros();
        }
    }

    private SlowWritesJson() {}

    static void write(JsonGenerator json, Overview cluster) {
        List<Served> slowest = cluster.statuses.values().stream()
                .flatMap(status ->
                        status.getSlowWritesList().stream().map(write -> new Served(status.getNodeId(), write)))
                .sorted(Comparator.comparingLong(Served::totalMicros).reversed())
                .limit(WRITES_MAX)
                .toList();
        json.writeNumberProperty("timeMillis", cluster.timeMillis);
        json.writeArrayPropertyStart("writes");
        for (Served served : slowest) {
            SlowWrite write = served.write();
            json.writeStartObject();
            json.writeNumberProperty("node", served.node());
            json.writeNumberProperty("timeMillis", cluster.timeMillis - write.getAgeMillis());
            json.writeNumberProperty("index", write.getIndex());
            Fields.millis(json, "totalMillis", served.totalMicros());
            Fields.millis(json, "queueMillis", write.getQueueMicros());
            Fields.millis(json, "commitMillis", write.getCommitMicros());
            Fields.millis(json, "applyMillis", write.getApplyMicros());
            Fields.millis(json, "leaderSyncMillis", write.hasOwnForceMicros() ? write.getOwnForceMicros() : null);
            json.writeNumberProperty("closedBy", write.getClosedBy());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
