package io.tenure.cli.members;

import io.tenure.cli.common.Answers;
import io.tenure.client.members.Member;
import io.tenure.protocol.OneLine;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/** Formats a list of members as a table or as JSON. */
public final class MemberTable {
    private static final List<String> COLUMNS =
            List.of("NODE", "ROLE", "PEER", "CLIENT", "REGION", "PRIORITY", "LAG", "PROMISE LEFT", "LAST HEARD", "");

    private MemberTable() {}

    /** Returns the headings, followed by one row for each member. */
    public static List<List<String>> rows(List<Member> members) {
        return Stream.concat(Stream.of(COLUMNS), members.stream().map(MemberTable::row))
                .toList();
    }

    private static List<String> row(Member member) {
        return List.of(
                String.valueOf(member.id()),
                member.role().name(),
                member.peerAddress(),
                member.clientAddress(),
                member.region().isEmpty() ? "-" : member.region(),
                String.valueOf(member.priority()),
                member.lastHeard().isPresent() ? String.valueOf(member.lagEntries()) : "-",
                member.isLeader()
                        ? "-"
                        : member.promiseLeft().map(MemberTable::text).orElse("-"),
                member.isLeader()
                        ? "-"
                        : member.lastHeard().map(age -> text(age) + " ago").orElse("never"),
                remark(member));
    }

    private static String text(Duration time) {
        return time.toSeconds() < 10 ? time.toMillis() + " ms" : time.toSeconds() + " s";
    }

    private static String remark(Member member) {
        if (member.snapshotTotalBytes() > 0) {
            return "receiving a snapshot: " + 100 * member.snapshotStoredBytes() / member.snapshotTotalBytes() + "%";
        }
        String lease = member.readLeasePrefixes().isEmpty()
                ? "read lease"
                : OneLine.of("read lease for " + String.join(", ", member.readLeasePrefixes()), Integer.MAX_VALUE);
        if (member.isLeader()) {
            return member.readLease() ? "leader; holds a " + lease + " when it follows" : "leader";
        }
        return member.readLeaseLeft()
                .map(left -> lease + ": " + text(left) + " left")
                .orElse(member.readLease() ? lease + ": none at the moment" : "");
    }

    /** Writes the fields {@code leader} and {@code members} of a JSON object. */
    public static void write(JsonGenerator json, List<Member> members) {
        Answers.writeNumber(
                json,
                "leader",
                members.stream().filter(Member::isLeader).findFirst().map(leader -> (long) leader.id()));
        json.writeArrayPropertyStart("members");
        for (Member member : members) {
            json.writeStartObject();
            json.writeNumberProperty("id", member.id());
            json.writeStringProperty("role", member.role().name());
            json.writeStringProperty("peer", member.peerAddress());
            json.writeStringProperty("client", member.clientAddress());
            json.writeStringProperty("region", member.region().isEmpty() ? null : member.region());
            json.writeNumberProperty("priority", member.priority());
            json.writeNumberProperty("lagEntries", member.lagEntries());
            Answers.writeNumber(json, "promiseLeftMillis", member.promiseLeft().map(Duration::toMillis));
            Answers.writeNumber(json, "lastHeardMillis", member.lastHeard().map(Duration::toMillis));
            json.writeNumberProperty("snapshotStoredBytes", member.snapshotStoredBytes());
            json.writeNumberProperty("snapshotTotalBytes", member.snapshotTotalBytes());
            json.writeBooleanProperty("readLease", member.readLease());
            Answers.writeNumber(
                    json, "readLeaseLeftMillis", member.readLeaseLeft().map(Duration::toMillis));
            json.writeArrayPropertyStart("readLeasePrefixes");
            for (String prefix : member.readLeasePrefixes()) {
                json.writeString(prefix);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
