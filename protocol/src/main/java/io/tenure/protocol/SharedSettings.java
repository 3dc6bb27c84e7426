package io.tenure.protocol;

import io.tenure.protocol.HealthFindings.Finding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings that all voters should have in common, because the cluster would otherwise behave differently with each
 * leader. A node reports each as a status number whose name has the value, and which is 1 while the node is a voter.
 * Version 0.11.0 reports none, which is no disagreement. Any thread may use it.
 */
public enum SharedSettings {
    TIMING("timing", false),
    PREFERRED_REGION("placement.preferredRegion", false),
    EARLY_COMMIT("earlyCommit", true),
    BY_LATENCY("placement.byLatency", false),
    BY_HEALTH("placement.byHealth", true),
    SETTLE_MILLIS("placement.settleMillis", true);

    private final String key;
    private final boolean followsTiming;

    /** A setting whose default {@code followsTiming} is compared only if the timing agrees, to name a fault once. */
    SharedSettings(String key, boolean followsTiming) {
        this.key = key;
        this.followsTiming = followsTiming;
    }

    /** Returns the name of the status number with which a node reports this value. */
    public String numberName(String value) {
        return "setting:" + key + '=' + value;
    }

    static List<Finding> disagreements(Collection<Integer> members, Map<Integer, Map<String, Long>> numbers) {
        boolean timingAgrees = TIMING.votersByValue(members, numbers).size() <= 1;
        List<Finding> found = new ArrayList<>();
        for (SharedSettings setting : values()) {
            Map<String, List<Integer>> voters = setting.votersByValue(members, numbers);
            if (voters.size() > 1 && (timingAgrees || !setting.followsTiming)) {
                found.add(setting.describe(voters));
            }
        }
        return found;
    }

    private Map<String, List<Integer>> votersByValue(
            Collection<Integer> members, Map<Integer, Map<String, Long>> numbers) {
        String prefix = numberName("");
        Map<String, List<Integer>> voters = new LinkedHashMap<>();
        for (int id : members) {
            numbers.getOrDefault(id, Map.of()).forEach((name, votes) -> {
                if (name.startsWith(prefix) && votes > 0) {
                    voters.computeIfAbsent(name.substring(prefix.length()), _ -> new ArrayList<>())
                            .add(id);
                }
            });
        }
        return voters;
    }

    /** The finding is about the voters outside the largest group. */
    private Finding describe(Map<String, List<Integer>> voters) {
        List<Map.Entry<String, List<Integer>>> groups = new ArrayList<>(voters.entrySet());
        groups.sort(Comparator.comparingInt(group -> group.getValue().size()));
        return new Finding(
                "settings_differ",
                groups.subList(0, groups.size() - 1).stream()
                        .flatMap(group -> group.getValue().stream())
                        .sorted()
                        .toList(),
                "the voters' settings disagree on " + key,
                groups.stream()
                        .map(group -> names(group.getValue()) + group.getKey())
                        .collect(Collectors.joining("; ")),
                "Give all voters the same settings, and restart them one at a time.");
    }

    private static String names(List<Integer> nodes) {
        return nodes.stream().map(id -> "node " + id).collect(Collectors.joining(" and "))
                + (nodes.size() == 1 ? " has " : " have ");
    }
}
