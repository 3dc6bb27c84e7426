package io.tenure.cli.members;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tenure.cli.common.Answers;
import io.tenure.client.members.Member;
import io.tenure.protocol.OneLine;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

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
    public static void write(JsonGenerator json, List<Member> members) throws IOException {
        Answers.writeNumber(
                json,
                "leader",
                members.stream().filter(Member::isLeader).findFirst().map(leader -> (long) leader.id()));
        json.writeArrayFieldStart("members");
        for (Member member : members) {
            json.writeStartObject();
            json.writeNumberField("id", member.id());
            json.writeStringField("role", member.role().name());
            json.writeStringField("peer", member.peerAddress());
            json.writeStringField("client", member.clientAddress());
            json.writeStringField("region", member.region().isEmpty() ? null : member.region());
            json.writeNumberField("priority", member.priority());
            json.writeNumberField("lagEntries", member.lagEntries());
            Answers.writeNumber(json, "promiseLeftMillis", member.promiseLeft().map(Duration::toMillis));
            Answers.writeNumber(json, "lastHeardMillis", member.lastHeard().map(Duration::toMillis));
            json.writeNumberField("snapshotStoredBytes", member.snapshotStoredBytes());
            json.writeNumberField("snapshotTotalBytes", member.snapshotTotalBytes());
            json.writeBooleanField("readLease", member.readLease());
            Answers.writeNumber(
                    json, "readLeaseLeftMillis", member.readLeaseLeft().map(Duration::toMillis));
            json.writeArrayFieldStart("readLeasePrefixes");
            for (String prefix : member.readLeasePrefixes()) {
                json.writeString(prefix);
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
