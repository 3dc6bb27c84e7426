package io.tenure.cli.cluster;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tenure.client.members.ConsistencyReport;
import io.tenure.client.members.ConsistencyReport.State;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The output of {@code kv check}. */
public final class CheckTable {
    private CheckTable() {}

    public static String summary(ConsistencyReport report) {
        int count = report.members().size();
        return switch (report.state()) {
            case EQUAL ->
                count == 1
                        ? "the cluster has one member, so there is nothing to compare"
                        : "all " + count + " members have the same data at index " + report.index();
            case DIFFERENT -> "the members have different data at index " + report.index() + ": " + advice(report);
            case NOT_CHECKED ->
                "the check is incomplete: " + names(report.idsOf(State.NOT_CHECKED)) + " could not be checked";
        };
    }

    private static String advice(ConsistencyReport report) {
        if (report.isUndecided()) {
            return "no majority of the voters agrees, so it is unknown which group is right."
                    + " Discard no data yet, and see docs/failures.md#if-a-member-differs";
        }
        return "the majority disagrees with " + names(report.idsOf(State.DIFFERENT))
                + ". Such a node stops serving, keeps its files aside and rejoins. Verify your application's data, as"
                + " docs/failures.md#if-a-member-differs describes";
    }

    private static String names(List<Integer> ids) {
        return ids.stream().map(id -> "node " + id).collect(Collectors.joining(" and "));
    }

    public static List<List<String>> rows(ConsistencyReport report) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("NODE", "RESULT", "KEYS", "WITH TTL", "HASH", ""));
        for (ConsistencyReport.Node member : report.members()) {
            String id = String.valueOf(member.id());
            String result = word(member.state()).replace('_', ' ');
            rows.add(member.data()
                    .map(data -> List.of(
                            id,
                            result,
                            String.valueOf(data.keys()),
                            String.valueOf(data.expiringKeys()),
                            data.hash(),
                            report.isUndecided() ? "group " + data.group() : ""))
                    .orElse(List.of(id, result, "-", "-", "-", member.reason())));
        }
        return rows;
    }

    public static void write(JsonGenerator json, ConsistencyReport report) throws IOException {
        json.writeStringField("result", word(report.state()));
        json.writeNumberField("index", report.index());
        json.writeNumberField("leader", report.leader());
        json.writeBooleanField("undecided", report.isUndecided());
        json.writeArrayFieldStart("members");
        for (ConsistencyReport.Node member : report.members()) {
            json.writeStartObject();
            json.writeNumberField("id", member.id());
            json.writeStringField("result", word(member.state()));
            if (member.data().isPresent()) {
                ConsistencyReport.Data data = member.data().get();
                json.writeNumberField("group", data.group());
                json.writeStringField("hash", data.hash());
                json.writeNumberField("keys", data.keys());
                json.writeNumberField("expiringKeys", data.expiringKeys());
            } else {
                json.writeStringField("reason", member.reason());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static String word(State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
