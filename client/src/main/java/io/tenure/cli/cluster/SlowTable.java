package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Format;
import io.tenure.client.ClusterStatus;
import io.tenure.client.SlowWrite;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Prints the timings of the slowest writes, as a table or as JSON. */
final class SlowTable {
    private static final List<String> COLUMNS =
            List.of("AGO", "LEADER", "INDEX", "TOTAL MS", "QUEUE", "COMMIT", "APPLY", "OWN DISK", "WAITED FOR");
    private static final double NANOS_PER_MILLI = 1e6;

    private SlowTable() {}

    static void print(PrintWriter out, Format format, List<SlowWrite> writes) {
        if (format == Format.JSON) {
            Answers.printJson(out, json -> write(json, writes));
        } else if (writes.isEmpty()) {
            out.println("the responding nodes have recorded no writes since they started");
        } else {
            Answers.printRows(
                    out,
                    Stream.concat(Stream.of(COLUMNS), writes.stream().map(SlowTable::row))
                            .toList());
        }
    }

    /** Returns warnings about the nodes that the table lacks. Without a former leader's writes, it may look healthy. */
    static List<String> missing(ClusterStatus status, Throwable failure) {
        if (failure != null) {
            return List.of("kv: the writes of some nodes may be missing from this list: " + failure.getMessage());
        }
        return status.nodes().stream()
                .filter(node -> node.report().isEmpty())
                .map(node -> "kv: the writes of "
                        + (node.id().isPresent() ? "node " + node.id().getAsInt() : node.address())
                        + " are missing from this list: " + node.error())
                .toList();
    }

    private static List<String> row(SlowWrite write) {
        return List.of(
                write.age().toSeconds() + " s",
                String.valueOf(write.node()),
                String.valueOf(write.index()),
                text(write.total()),
                text(write.queue()),
                text(write.commit()),
                text(write.apply()),
                write.ownForce().map(SlowTable::text).orElse("later"),
                "node " + write.closedBy());
    }

    private static String text(Duration time) {
        return String.format(Locale.ROOT, "%.2f", millis(time));
    }

    private static double millis(Duration time) {
        return time.toNanos() / NANOS_PER_MILLI;
    }

    private static void write(JsonGenerator json, List<SlowWrite> writes) {
        json.writeArrayPropertyStart("writes");
        for (SlowWrite write : writes) {
            json.writeStartObject();
            json.writeNumberProperty("leader", write.node());
            json.writeNumberProperty("ageMillis", write.age().toMillis());
            json.writeNumberProperty("index", write.index());
            json.writeNumberProperty("totalMillis", millis(write.total()));
            json.writeNumberProperty("queueMillis", millis(write.queue()));
            json.writeNumberProperty("commitMillis", millis(write.commit()));
            json.writeNumberProperty("applyMillis", millis(write.apply()));
            if (write.ownForce().isPresent()) {
                json.writeNumberProperty(
                        "ownForceMillis", millis(write.ownForce().get()));
            } else {
                json.writeNullProperty("ownForceMillis");
            }
            json.writeNumberProperty("closedBy", write.closedBy());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
