package io.tenure.api.overview;

import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.LinkState;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.LayoutForecast;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.Outlook;
import io.tenure.protocol.proto.Waits;
import io.tenure.raft.Member;
import io.tenure.replica.placement.Distances;
import io.tenure.replica.placement.Layout;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import tools.jackson.core.JsonGenerator;

/** Writes the round trips between members, and the latency that they cause with each leader and each read lease. */
final class RegionsJson {
    private final JsonGenerator json;
    private final Overview cluster;
    private final Distances distances;
    private final List<Integer> holders;

    RegionsJson(JsonGenerator json, Overview cluster) {
        this.json = json;
        this.cluster = cluster;
        SortedMap<Integer, SortedMap<Integer, Long>> nanos = new TreeMap<>();
        for (Run run : cluster.runs) {
            SortedMap<Integer, Long> from = nanos.computeIfAbsent(run.node(), node -> new TreeMap<>());
            run.report()
                    .getRoundTripsList()
                    .forEach(trip -> from.put(trip.getNodeId(), TimeUnit.MICROSECONDS.toNanos(trip.getMicros())));
        }
        distances = new Distances(nanos);
        holders = Layout.holdersOfAllKeys(cluster.members);
    }

    void write(Integer otherLeader, List<Integer> otherHolders) {
        json.writeNumberProperty("timeMillis", cluster.timeMillis);
        writeMembers();
        writeRoundTrips();
        json.writeName("current");
        if (cluster.hasLeader()) {
            writeScenario(cluster.leader, holders);
        } else {
            json.writeNull();
        }
        writeAlternatives();
        if (otherLeader != null || otherHolders != null) {
            json.writeName("requested");
            writeScenario(
                    Objects.requireNonNullElse(otherLeader, cluster.leader),
                    Objects.requireNonNullElse(otherHolders, holders));
        }
        writePlacement(cluster.leaderStatus());
    }

    private void writeMembers() {
        json.writeArrayPropertyStart("members");
        for (Member member : cluster.members.members()) {
            json.writeStartObject();
            json.writeNumberProperty("node", member.id());
            Fields.text(json, "region", member.region());
            json.writeBooleanProperty("voter", member.votes());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void writeRoundTrips() {
        HealthFindings findings = cluster.findings();
        json.writeArrayPropertyStart("roundTrips");
        for (int from : cluster.members.ids()) {
            for (int to : cluster.members.idsOf(member -> member.id() != from)) {
                // Omit the round trip unless both members respond, or an old measurement would make a dead member look
                // reachable.
                boolean bothRespond = cluster.statuses.containsKey(from) && cluster.statuses.containsKey(to);
                long nanos = bothRespond ? distances.between(from, to) : Distances.UNKNOWN;
                json.writeStartObject();
                json.writeNumberProperty("from", from);
                json.writeNumberProperty("to", to);
                writeMillis("millis", nanos);
                Fields.text(
                        json,
                        "link",
                        findings.between(from, to).map(LinkState::label).orElse(null));
                json.writeEndObject();
            }
        }
        json.writeEndArray();
    }

    private void writeAlternatives() {
        List<Integer> others = cluster.voters().stream()
                .filter(voter -> !voter.equals(cluster.leader))
                .toList();
        json.writeArrayPropertyStart("otherLeaders");
        for (int other : others) {
            writeScenario(other, holders);
        }
        json.writeEndArray();
        json.writeArrayPropertyStart("otherReadLeases");
        for (int other : cluster.hasLeader() ? others : List.<Integer>of()) {
            writeScenario(
                    cluster.leader,
                    cluster.members.idsOf(member -> holders.contains(member.id()) != (member.id() == other)));
        }
        json.writeEndArray();
    }

    private void writeScenario(int leader, List<Integer> readLeases) {
        boolean earlyCommit = cluster.leaderStatus() != null
                && cluster.leaderStatus().getPlacement().getEarlyCommit();
        boolean quorumReads =
                cluster.leaderStatus() != null && NamedNumbers.hasQuorumReads(NamedNumbers.of(cluster.leaderStatus()));
        Layout layout = new Layout(distances, cluster.voters(), leader, readLeases, earlyCommit, quorumReads);
        json.writeStartObject();
        json.writeNumberProperty("leader", leader);
        Fields.numbers(json, "readLeases", readLeases);
        json.writeArrayPropertyStart("costs");
        for (Member member : cluster.members.members()) {
            json.writeStartObject();
            json.writeNumberProperty("node", member.id());
            Fields.text(json, "region", member.region());
            writeMillis("readMillis", layout.readNanos(member.id()));
            writeMillis("writeMillis", layout.writeNanos(member.id()));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private void writePlacement(NodeStatus leader) {
        if (leader == null || !leader.hasPlacement()) {
            json.writeNullProperty("placement");
            return;
        }
        json.writeObjectPropertyStart("placement");
        json.writeNumberProperty("reads", leader.getPlacement().getReads());
        json.writeNumberProperty("writes", leader.getPlacement().getWrites());
        json.writeArrayPropertyStart("layouts");
        for (LayoutForecast layout : leader.getPlacement().getLayoutsList()) {
            writeLayout(layout);
        }
        json.writeEndArray();
        json.writeArrayPropertyStart("candidates");
        for (Outlook outlook : leader.getPlacement().getOutlooksList()) {
            Optional<Waits> waits =
                    Optional.of(outlook).filter(Outlook::hasWaits).map(Outlook::getWaits);
            json.writeStartObject();
            json.writeNumberProperty("node", outlook.getNodeId());
            json.writeNumberProperty("rank", outlook.getRank());
            json.writeBooleanProperty("fit", outlook.getFit());
            Fields.millis(
                    json, "readMeanMillis", waits.map(Waits::getReadMeanMicros).orElse(null));
            Fields.millis(
                    json, "readP99Millis", waits.map(Waits::getReadP99Micros).orElse(null));
            Fields.millis(
                    json,
                    "writeMeanMillis",
                    waits.map(Waits::getWriteMeanMicros).orElse(null));
            Fields.millis(
                    json, "writeP99Millis", waits.map(Waits::getWriteP99Micros).orElse(null));
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private void writeLayout(LayoutForecast layout) {
        json.writeStartObject();
        json.writeStringProperty("name", layout.getName());
        json.writeStringProperty("keys", layout.getKeys());
        Fields.millis(json, "readWaitMillisMax", layout.getReadWaitMicrosMax());
        json.writeArrayPropertyStart("latencies");
        for (LayoutForecast.Latency latency : layout.getLatenciesList()) {
            json.writeStartObject();
            json.writeNumberProperty("node", latency.getNodeId());
            Fields.millis(json, "readMillis", latency.getReadMicros());
            Fields.millis(json, "writeMillis", latency.getWriteMicros());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private void writeMillis(String name, long nanos) {
        Fields.millis(json, name, nanos == Distances.UNKNOWN ? null : TimeUnit.NANOSECONDS.toMicros(nanos));
    }
}
