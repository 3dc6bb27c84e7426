package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.client.ClusterStatus.Latency;
import io.tenure.client.ClusterStatus.Layout;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/** The part of {@code kv placement} that forecasts early commit and read leases. */
final class LayoutTable {
    private static final double MICROS_PER_MILLI = 1000;

    private LayoutTable() {}

    static void print(PrintWriter out, List<Layout> layouts) {
        List<Integer> nodes = layouts.stream()
                .flatMap(layout -> layout.latencies().stream())
                .map(Latency::node)
                .distinct()
                .sorted()
                .toList();
        if (nodes.isEmpty()) {
            return;
        }
        List<String> head = new ArrayList<>(List.of("LAYOUT", "KEYS"));
        nodes.forEach(node -> head.add("NODE " + node));
        head.add("READ WAIT");
        List<List<String>> rows = new ArrayList<>(List.of(head));
        for (Layout layout : layouts) {
            List<String> row = new ArrayList<>(List.of(layout.name(), layout.keys()));
            nodes.forEach(node -> row.add(cell(layout, node)));
            row.add(millis(layout.readWaitMicrosMax()));
            rows.add(row);
        }
        out.println();
        Answers.printRows(out, rows);
        out.println("Each NODE column has the read / write latency in ms for an SDK client next to that node.");
        out.println(
                "A read through the leader's own etcd, Redis or HTTP port waits for a majority, unless it has a read lease.");
        out.println("A read at the leader waits up to READ WAIT ms if its key is being written.");
        out.println(
                "Local voters do not survive the loss of the leader's region. docs/regions.md explains each layout.");
    }

    private static String cell(Layout layout, int node) {
        return layout.latencies().stream()
                .filter(latency -> latency.node() == node)
                .map(latency -> millis(latency.readMicros()) + " / " + millis(latency.writeMicros()))
                .findAny()
                .orElse("-");
    }

    private static String millis(long micros) {
        return Long.toString(Math.round(micros / MICROS_PER_MILLI));
    }

    static void write(JsonGenerator json, List<Layout> layouts) {
        json.writeArrayPropertyStart("layouts");
        for (Layout layout : layouts) {
            json.writeStartObject();
            json.writeStringProperty("name", layout.name());
            json.writeStringProperty("keys", layout.keys());
            json.writeNumberProperty("readWaitMillisMax", layout.readWaitMicrosMax() / MICROS_PER_MILLI);
            json.writeArrayPropertyStart("latencies");
            for (Latency latency : layout.latencies()) {
                json.writeStartObject();
                json.writeNumberProperty("id", latency.node());
                json.writeNumberProperty("readMillis", latency.readMicros() / MICROS_PER_MILLI);
                json.writeNumberProperty("writeMillis", latency.writeMicros() / MICROS_PER_MILLI);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
