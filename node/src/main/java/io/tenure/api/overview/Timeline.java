package io.tenure.api.overview;

import io.tenure.protocol.EndReason;
import io.tenure.protocol.proto.LeaseRecord;
import io.tenure.protocol.proto.TermRecord;
import io.tenure.protocol.proto.TimingRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/**
 * Merges what the members have recorded into one timeline of leaders and leases. A dead leader's part comes from its
 * followers.
 */
final class Timeline {
    private static final int LEADERS_MAX = 100;
    private static final int LEASES_MAX = 300;

    /** {@code endMillis} is null while the lease is held. */
    private record Held(int node, boolean isReadLease, long startMillis, Long endMillis, boolean isEstimated) {}

    private final Overview cluster;
    private final NavigableMap<Long, Leadership> byTerm = new TreeMap<>();

    Timeline(Overview cluster) {
        this.cluster = cluster;
        for (Run run : cluster.runs) {
            for (TermRecord record : run.report().getTermsList()) {
                byTerm.computeIfAbsent(record.getTerm(), term -> new Leadership(new ArrayList<>()))
                        .sightings()
                        .add(new Leadership.Sighting(run, record));
            }
        }
    }

    void write(JsonGenerator json) {
        json.writeNumberProperty("timeMillis", cluster.timeMillis);
        json.writeArrayPropertyStart("leaders");
        for (Leadership leadership : newest(List.copyOf(byTerm.values()), LEADERS_MAX)) {
            write(json, leadership);
        }
        json.writeEndArray();
        json.writeArrayPropertyStart("leases");
        for (Held lease : newest(leases(), LEASES_MAX)) {
            json.writeStartObject();
            json.writeNumberProperty("node", lease.node());
            json.writeStringProperty("kind", lease.isReadLease() ? "read" : "leader");
            json.writeNumberProperty("startMillis", lease.startMillis());
            Fields.number(json, "endMillis", lease.endMillis());
            json.writeBooleanProperty("estimated", lease.isEstimated());
            json.writeEndObject();
        }
        json.writeEndArray();
        writeTimings(json);
        Fields.numbers(
                json,
                "missing",
                cluster.members.ids().stream()
                        .filter(node -> cluster.runs.stream().noneMatch(run -> run.node() == node && run.isLive()))
                        .toList());
    }

    private void writeTimings(JsonGenerator json) {
        record Change(long startMillis, TimingRecord record) {}
        List<Change> changes = cluster.runs.stream()
                .flatMap(run -> run.report().getTimingsList().stream()
                        .map(record -> new Change(run.startMillis() + record.getStartMillis(), record)))
                .sorted(Comparator.comparingLong(Change::startMillis))
                .toList();
        json.writeArrayPropertyStart("timings");
        for (Change change : newest(changes, LEADERS_MAX)) {
            json.writeStartObject();
            json.writeNumberProperty("startMillis", change.startMillis());
            json.writeStringProperty("timing", change.record().getIsGeo() ? "geo" : "lan");
            json.writeStringProperty("description", change.record().getDescription());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private static <T> List<T> newest(List<T> all, int count) {
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    private void write(JsonGenerator json, Leadership leadership) {
        Leadership previous = valueOf(byTerm.lowerEntry(leadership.term()));
        EndReason reason = previous == null
                ? new EndReason("startup", "Node " + leadership.leader() + " is the first leader on record.")
                : previous.whyItEnded();
        // Measure the outage from the last leader that committed an entry, not just the previous leader.
        Leadership served = byTerm.headMap(leadership.term(), false).descendingMap().values().stream()
                .filter(Leadership::hasCommitted)
                .findFirst()
                .orElse(null);
        json.writeStartObject();
        json.writeNumberProperty("term", leadership.term());
        json.writeNumberProperty("leader", leadership.leader());
        json.writeNumberProperty("startMillis", leadership.startMillis());
        Fields.number(json, "endMillis", endMillis(leadership));
        Fields.number(json, "previousLeader", previous == null ? null : previous.leader());
        json.writeStringProperty("reason", reason.code());
        json.writeStringProperty("description", reason.description());
        Fields.number(json, "writeWaitMillis", served == null ? null : leadership.writeWaitMillis(served));
        Fields.number(json, "readWaitMillis", served == null ? null : leadership.readWaitMillis(served));
        Fields.number(json, "oldLeaseWaitMillis", leadership.oldLeaseWaitMillis());
        json.writeEndObject();
    }

    private Long endMillis(Leadership leadership) {
        return leadership.endMillis(valueOf(byTerm.higherEntry(leadership.term())));
    }

    private static Leadership valueOf(Map.Entry<Long, Leadership> entry) {
        return entry == null ? null : entry.getValue();
    }

    private List<Held> leases() {
        List<Held> leases = new ArrayList<>();
        cluster.runs.forEach(run -> run.report().getLeasesList().forEach(record -> leases.add(held(run, record))));
        for (Leadership leadership : byTerm.values()) {
            if (leadership.own().isEmpty() && leadership.hasCommitted()) {
                leases.add(new Held(leadership.leader(), false, leadership.startMillis(), endMillis(leadership), true));
            }
        }
        leases.sort(Comparator.comparingLong(Held::startMillis));
        return leases;
    }

    private Held held(Run run, LeaseRecord record) {
        long startMillis = run.startMillis() + record.getStartMillis();
        if (record.hasEndMillis() || run.isLive()) {
            Long endMillis = record.hasEndMillis() ? run.startMillis() + record.getEndMillis() : null;
            return new Held(run.node(), record.getIsReadLease(), startMillis, endMillis, false);
        }
        Leadership leadership = record.getIsReadLease() ? null : byTerm.get(record.getTerm());
        Long endMillis = leadership == null ? Long.valueOf(run.lastSeenMillis()) : endMillis(leadership);
        return new Held(
                run.node(),
                record.getIsReadLease(),
                startMillis,
                endMillis == null ? null : Math.max(startMillis, endMillis),
                true);
    }
}
