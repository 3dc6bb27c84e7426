package io.tenure.api.overview;

import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.TenureVersion;
import io.tenure.protocol.proto.MemberHealth;
import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.raft.Member;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JsonGenerator;

/** Writes the cluster's health and its members. */
final class ClusterJson {
    private ClusterJson() {}

    static void write(JsonGenerator json, Overview cluster) {
        json.writeStringProperty("cluster", cluster.clusterId);
        json.writeNumberProperty("node", cluster.self);
        json.writeNumberProperty("timeMillis", cluster.timeMillis);
        writeProblems(json, new Problems(cluster));
        Fields.number(json, "leader", cluster.leader);
        json.writeNumberProperty(
                "term",
                cluster.statuses.values().stream()
                        .mapToLong(NodeStatus::getTerm)
                        .max()
                        .orElse(0));
        Fields.number(
                json,
                "leaseMillis",
                Optional.ofNullable(cluster.leaderStatus())
                        .filter(NodeStatus::hasTiming)
                        .map(leader -> leader.getTiming().getLeaseMillis())
                        .orElse(null));
        Fields.text(
                json,
                "timing",
                Optional.ofNullable(cluster.leaderStatus())
                        .flatMap(leader -> NamedNumbers.profileInForce(NamedNumbers.of(leader)))
                        .orElse(null));
        writeLastCheck(json, cluster.lastCheck());
        json.writeArrayPropertyStart("members");
        for (Member member : cluster.members.members()) {
            Optional<NodeStatus> status = Optional.ofNullable(cluster.statuses.get(member.id()));
            json.writeStartObject();
            writeSettings(json, member);
            writeStatus(json, status);
            writeLag(json, cluster, member.id(), status);
            writeReport(json, status.filter(NodeStatus::hasReport).map(NodeStatus::getReport));
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeLastCheck(JsonGenerator json, Optional<NamedNumbers.Check> check) {
        if (check.isEmpty()) {
            return;
        }
        NamedNumbers.Check last = check.get();
        json.writeObjectPropertyStart("lastCheck");
        Fields.number(json, "ageMillis", last.ageMillis());
        Fields.number(json, "index", last.index());
        Fields.number(json, "equal", last.equal());
        Fields.number(json, "different", last.different());
        Fields.number(json, "notChecked", last.notChecked());
        json.writeEndObject();
    }

    private static void writeProblems(JsonGenerator json, Problems problems) {
        json.writeStringProperty("health", problems.health());
        json.writeStringProperty("summary", problems.summary());
        json.writeArrayPropertyStart("problems");
        for (Problems.Problem problem : problems.all()) {
            json.writeStartObject();
            json.writeStringProperty("severity", problem.isCritical() ? "critical" : "warning");
            json.writeStringProperty("code", problem.code());
            Fields.number(json, "node", problem.node());
            json.writeStringProperty("message", problem.message());
            json.writeStringProperty("advice", problem.advice());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static void writeSettings(JsonGenerator json, Member member) {
        json.writeNumberProperty("node", member.id());
        Fields.text(json, "region", member.region());
        json.writeNumberProperty("priority", member.priority());
        json.writeStringProperty("clientAddress", member.clientAddress());
        Fields.text(json, "peerAddress", member.peerAddress());
        json.writeStringProperty("membership", member.role().name().toLowerCase(Locale.ROOT));
        json.writeBooleanProperty("readLease", member.holdsReadLease());
        json.writeArrayPropertyStart("readLeasePrefixes");
        for (byte[] prefix : member.readLeasePrefixes().list()) {
            json.writeString(new String(prefix, StandardCharsets.UTF_8));
        }
        json.writeEndArray();
    }

    private static void writeStatus(JsonGenerator json, Optional<NodeStatus> status) {
        Map<String, Long> numbers =
                status.<Map<String, Long>>map(NamedNumbers::of).orElse(Map.of());
        json.writeBooleanProperty("reachable", status.isPresent());
        Fields.text(
                json,
                "role",
                status.map(found -> found.getRole().toLowerCase(Locale.ROOT)).orElse(null));
        Fields.number(json, "term", status.map(NodeStatus::getTerm).orElse(null));
        Fields.text(json, "version", TenureVersion.reportedIn(numbers).orElse(null));
        Fields.text(json, "etcdAddress", NamedNumbers.etcdAddress(numbers).orElse(null));
        Fields.text(json, "profile", NamedNumbers.profile(numbers).orElse(null));
        json.writeBooleanProperty("quorumReads", NamedNumbers.hasQuorumReads(numbers));
        Fields.number(
                json,
                "leaseLeftMillis",
                status.map(NodeStatus::getLeaseLeftMillis)
                        .filter(left -> left >= 0)
                        .orElse(null));
        Fields.number(
                json, "commitIndex", status.map(NodeStatus::getCommitIndex).orElse(null));
        Fields.number(
                json, "appliedIndex", status.map(NodeStatus::getAppliedIndex).orElse(null));
        Fields.number(json, "keys", numbers.get(NamedNumbers.KEYS));
        Fields.number(json, "memoryBytes", numbers.get(NamedNumbers.DATA_BYTES));
        Fields.number(json, "memoryBytesMax", numbers.get(NamedNumbers.DATA_BYTES_MAX));
    }

    /** Writes a member's lag. If the leader has not heard from the member, their statuses show it. */
    private static void writeLag(JsonGenerator json, Overview cluster, int node, Optional<NodeStatus> status) {
        Optional<MemberHealth> health = Optional.ofNullable(cluster.health.get(node));
        NodeStatus leader = cluster.leaderStatus();
        Fields.number(
                json,
                "lagEntries",
                health.filter(found -> found.getLastHeardMillis() >= 0)
                        .map(MemberHealth::getLagEntries)
                        .or(() -> status.filter(found -> leader != null)
                                .map(found -> Math.max(0, leader.getLastIndex() - found.getLastIndex())))
                        .orElse(null));
        Fields.number(
                json,
                "lastHeardMillis",
                health.map(MemberHealth::getLastHeardMillis)
                        .filter(millis -> millis >= 0)
                        .orElse(null));
    }

    private static void writeReport(JsonGenerator json, Optional<NodeReport> report) {
        Optional<NodeReport> measured = report.filter(NodeReport::hasDiskFreeBytes);
        Fields.number(
                json, "uptimeMillis", report.map(NodeReport::getUptimeMillis).orElse(null));
        Fields.number(
                json,
                "readLeaseLeftMillis",
                report.map(NodeReport::getReadLeaseLeftMillis)
                        .filter(left -> left > 0)
                        .orElse(null));
        Fields.number(
                json,
                "diskFreeBytes",
                measured.map(NodeReport::getDiskFreeBytes).orElse(null));
        Fields.number(
                json,
                "diskReservedBytes",
                measured.map(NodeReport::getDiskReservedBytes).orElse(null));
    }
}
