package io.tenure.cli.cluster;

import io.tenure.client.members.ConsistencyReport;
import io.tenure.client.members.ConsistencyReport.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import tools.jackson.core.JsonGenerator;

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
                            report.isUndecided()
                                    ? "group " + data.group()
                                            + (member.reason().isEmpty() ? "" : "; " + member.reason())
                                    : ""))
                    .orElse(List.of(id, result, "-", "-", "-", member.reason())));
        }
        return rows;
    }

    public static void write(JsonGenerator json, ConsistencyReport report) {
        json.writeStringProperty("result", word(report.state()));
        json.writeNumberProperty("index", report.index());
        json.writeNumberProperty("leader", report.leader());
        json.writeBooleanProperty("undecided", report.isUndecided());
        json.writeArrayPropertyStart("members");
        for (ConsistencyReport.Node member : report.members()) {
            json.writeStartObject();
            json.writeNumberProperty("id", member.id());
            json.writeStringProperty("result", word(member.state()));
            if (member.data().isPresent()) {
                ConsistencyReport.Data data = member.data().get();
                json.writeNumberProperty("group", data.group());
                json.writeStringProperty("hash", data.hash());
                json.writeNumberProperty("keys", data.keys());
                json.writeNumberProperty("expiringKeys", data.expiringKeys());
            }
            if (!member.reason().isEmpty()) {
                json.writeStringProperty("reason", member.reason());
            }
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static String word(State state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
