package io.tenure.cli.cluster;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Format;
import io.tenure.client.ClusterStatus;
import io.tenure.client.ClusterStatus.Outlook;
import io.tenure.client.ClusterStatus.Placement;
import io.tenure.client.ClusterStatus.Waits;
import io.tenure.client.members.Member;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Prints the estimated latency with each node as the leader, as a table or as JSON. */
final class PlacementTable {
    private static final List<String> COLUMNS =
            List.of("NODE", "REGION", "READ MS", "P99", "WRITE MS", "P99", "RANK", "");
    private static final List<String> READ_LEASE_COLUMNS =
            List.of("NODE", "READ LEASE", "ITS READS GAIN MS", "ALL WRITES LOSE MS");
    private static final double MICROS_PER_MILLI = 1000;

    private PlacementTable() {}

    static void print(PrintWriter out, Format format, ClusterStatus status, List<Member> members) {
        List<Member> estimated = members.stream()
                .filter(member -> member.readLeaseEffect().isPresent())
                .toList();
        Placement placement = status.placement().orElseThrow();
        if (format == Format.JSON) {
            Answers.printJson(out, json -> {
                write(json, status.leader(), placement);
                writeReadLeases(json, estimated);
                LayoutTable.write(json, placement.layouts());
            });
            return;
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(COLUMNS);
        for (Outlook each : placement.outlooks()) {
            rows.add(List.of(
                    String.valueOf(each.node()),
                    each.region().isEmpty() ? "-" : each.region(),
                    millis(each, Waits::readMeanMicros),
                    millis(each, Waits::readP99Micros),
                    millis(each, Waits::writeMeanMicros),
                    millis(each, Waits::writeP99Micros),
                    String.valueOf(each.rank()),
                    remark(each, status.leader(), placement.fastest())));
        }
        Answers.printRows(out, rows);
        out.println("based on " + placement.reads() + " recent reads and " + placement.writes()
                + " recent writes, and on 100 requests spread evenly over the voters");
        if (estimated.size() > 1) {
            out.println();
            Answers.printRows(
                    out,
                    Stream.concat(
                                    Stream.of(READ_LEASE_COLUMNS),
                                    estimated.stream().map(PlacementTable::readLeaseRow))
                            .toList());
        }
        LayoutTable.print(out, placement.layouts());
    }

    private static List<String> readLeaseRow(Member member) {
        Member.ReadLeaseEffect effect = member.readLeaseEffect().orElseThrow();
        return List.of(
                String.valueOf(member.id()),
                !member.readLease() ? "off" : member.readLeasePrefixes().isEmpty() ? "on" : "prefixes only",
                String.format(Locale.ROOT, "%.1f", millis(effect.readGain())),
                String.format(Locale.ROOT, "%.1f", millis(effect.writeCost())));
    }

    private static double millis(Duration time) {
        return TimeUnit.MICROSECONDS.convert(time) / MICROS_PER_MILLI;
    }

    private static void writeReadLeases(JsonGenerator json, List<Member> members) {
        json.writeArrayPropertyStart("readLeases");
        for (Member member : members) {
            Member.ReadLeaseEffect effect = member.readLeaseEffect().orElseThrow();
            json.writeStartObject();
            json.writeNumberProperty("id", member.id());
            json.writeBooleanProperty("on", member.readLease());
            json.writeNumberProperty("readGainMillis", millis(effect.readGain()));
            json.writeNumberProperty("writeCostMillis", millis(effect.writeCost()));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static String remark(Outlook each, OptionalInt leader, OptionalInt fastest) {
        List<String> remarks = new ArrayList<>();
        if (leader.equals(OptionalInt.of(each.node()))) {
            remarks.add("leader");
        } else if (!each.fit()) {
            remarks.add("cannot become leader now");
        }
        if (fastest.equals(OptionalInt.of(each.node()))) {
            remarks.add("fastest");
        }
        return String.join(", ", remarks);
    }

    private static String millis(Outlook outlook, ToLongFunction<Waits> which) {
        return outlook.waits()
                .map(waits -> String.format(Locale.ROOT, "%.1f", which.applyAsLong(waits) / MICROS_PER_MILLI))
                .orElse("-");
    }

    private static void write(JsonGenerator json, OptionalInt leader, Placement placement) {
        Answers.writeId(json, "leader", leader);
        Answers.writeId(json, "fastest", placement.fastest());
        json.writeNumberProperty("reads", placement.reads());
        json.writeNumberProperty("writes", placement.writes());
        json.writeArrayPropertyStart("nodes");
        for (Outlook each : placement.outlooks()) {
            json.writeStartObject();
            json.writeNumberProperty("id", each.node());
            json.writeStringProperty("region", each.region().isEmpty() ? null : each.region());
            json.writeNumberProperty("rank", each.rank());
            json.writeBooleanProperty("fit", each.fit());
            writeMillis(json, "readMeanMillis", each.waits(), Waits::readMeanMicros);
            writeMillis(json, "readP99Millis", each.waits(), Waits::readP99Micros);
            writeMillis(json, "writeMeanMillis", each.waits(), Waits::writeMeanMicros);
            writeMillis(json, "writeP99Millis", each.waits(), Waits::writeP99Micros);
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeMillis(
            JsonGenerator json, String name, Optional<Waits> waits, ToLongFunction<Waits> which) {
        if (waits.isPresent()) {
            json.writeNumberProperty(name, which.applyAsLong(waits.get()) / MICROS_PER_MILLI);
        } else {
            json.writeNullProperty(name);
        }
    }
}
