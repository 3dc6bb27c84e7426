package io.tenure.api.overview;

import io.tenure.protocol.HealthFindings;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.MemberHealth;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.raft.Configuration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JsonGenerator;

/**
 * The state of all members at one moment. The methods write the fields that {@code openapi.json} describes. Immutable.
 */
public final class Overview {
    /** How many seconds of traffic samples are kept. */
    public static final int TRAFFIC_SECONDS_MAX = Run.SAMPLES_MAX;

    final String clusterId;
    final int self;
    final long timeMillis;
    final Configuration members;

    /** The statuses of the members that have responded, by node ID. */
    final Map<Integer, NodeStatus> statuses;

    /** The members at whose address a node without data is waiting to join. */
    final Set<Integer> unjoined;

    /** The members' health as the leader reports it; empty unless a leader has responded. */
    final Map<Integer, MemberHealth> health;

    final List<Run> runs;

    /** The leader's ID, or null if there is no leader. */
    final Integer leader;

    Overview(
            String clusterId,
            int self,
            long timeMillis,
            Configuration members,
            Map<Integer, NodeStatus> statuses,
            Set<Integer> unjoined,
            Map<Integer, MemberHealth> health,
            List<Run> runs) {
        this.clusterId = clusterId;
        this.self = self;
        this.timeMillis = timeMillis;
        this.members = members;
        this.statuses = Map.copyOf(statuses);
        this.unjoined = Set.copyOf(unjoined);
        this.health = Map.copyOf(health);
        this.runs = runs;
        leader = findLeader(statuses);
    }

    /** The leader of the highest term that any member names, unless that node says that it no longer leads. */
    private static Integer findLeader(Map<Integer, NodeStatus> statuses) {
        return statuses.values().stream()
                .filter(status -> status.getLeaderId() >= 0)
                .max(Comparator.comparingLong(NodeStatus::getTerm))
                .map(NodeStatus::getLeaderId)
                .filter(named -> !statuses.containsKey(named) || leads(statuses.get(named)))
                .orElse(null);
    }

    static boolean leads(NodeStatus status) {
        return status.getRole().equals("LEADER");
    }

    /** Null unless the leader has responded. */
    NodeStatus leaderStatus() {
        return leader == null ? null : statuses.get(leader);
    }

    public List<Integer> voters() {
        return members.voters();
    }

    public List<Integer> memberIds() {
        return members.ids();
    }

    public boolean hasLeader() {
        return leader != null;
    }

    public void writeCluster(JsonGenerator json) {
        ClusterJson.write(json, this);
    }

    public void writeTraffic(JsonGenerator json, int seconds) {
        TrafficJson.write(json, this, seconds);
    }

    public void writeTimeline(JsonGenerator json) {
        new Timeline(this).write(json);
    }

    /**
     * Adds a scenario for the members in {@code otherLeader} and {@code otherHolders}, unless both are null. Null means
     * "as now".
     */
    public void writeRegions(JsonGenerator json, Integer otherLeader, List<Integer> otherHolders) {
        new RegionsJson(json, this).write(otherLeader, otherHolders);
    }

    public void writeSlowWrites(JsonGenerator json) {
        SlowWritesJson.write(json, this);
    }

    HealthFindings findings() {
        Map<Integer, Map<String, Long>> numbers = new HashMap<>();
        statuses.forEach((node, status) -> numbers.put(node, NamedNumbers.of(status)));
        return new HealthFindings(numbers);
    }

    Optional<NamedNumbers.Check> lastCheck() {
        return NamedNumbers.lastCheck(statuses.values().stream().map(NamedNumbers::of));
    }
}
