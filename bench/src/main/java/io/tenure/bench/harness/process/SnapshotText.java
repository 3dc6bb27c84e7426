package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The contents of a node's {@code snapshot.txt}. Keys and values keep their escapes.
 *
 * @param lastIndex the index of the last entry that the snapshot includes
 * @param upgradeIndex the index from which keys have revisions: 1, unless the cluster began in format 1; 0 while it is
 *     in that format
 * @param revisions the revision of each key; empty in format 1
 */
public record SnapshotText(long lastIndex, Map<String, String> values, long upgradeIndex, Map<String, Long> revisions) {
    /** Returns null if the node has no snapshot. */
    static SnapshotText read(Path folder) throws IOException {
        Path file = folder.resolve("snapshot.txt");
        if (!Files.exists(file)) {
            return null;
        }
        long last = 0;
        long upgradeIndex = 0;
        Map<String, Long> revisions = new TreeMap<>();
        Map<String, String> values = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("last")) {
                last = Long.parseLong(words[1]);
            } else if (words[0].equals("switchIndex")) {
                upgradeIndex = Long.parseLong(words[1]);
            } else if (words[0].equals("SET")) {
                values.put(words[1], words[2]);
                if (words.length > 3) {
                    revisions.put(words[1], Long.parseLong(words[words.length - 1]));
                }
            }
        }
        return new SnapshotText(last, values, upgradeIndex, revisions);
    }

    /** Replays the whole log, and describes how this snapshot differs from the result. Returns null if they match. */
    public String difference(List<String> log) {
        if (lastIndex > log.size()) {
            return "it ends at entry " + lastIndex + ", and the log has " + log.size();
        }
        Map<String, String> expected = new TreeMap<>();
        Map<String, Long> changedAt = new TreeMap<>();
        // A cluster that had revisions from its first entry never logs the upgrade.
        long upgradedAt = upgradeIndex != 0 && !LogLine.hasUpgrade(log) ? 1 : 0;
        long index = 0;
        for (String line : log.subList(0, (int) lastIndex)) {
            index++;
            Optional<LogLine> parsed = LogLine.parse(line);
            if (upgradedAt == 0 && parsed.filter(LogLine::isUpgrade).isPresent()) {
                upgradedAt = index;
            }
            for (LogLine.Effect effect : parsed.map(LogLine::effects).orElse(List.of())) {
                expected.compute(effect.key(), (key, before) -> effect.value());
                changedAt.put(effect.key(), index);
            }
        }
        for (Map.Entry<String, String> entry : expected.entrySet()) {
            String value = values.get(entry.getKey());
            if (value == null || !LogLine.isSameValue(entry.getValue(), value)) {
                return entry.getKey() + " is " + value + " instead of " + entry.getValue() + " at entry " + lastIndex;
            }
        }
        if (expected.size() == values.size()) {
            return differenceOfRevisions(upgradedAt, changedAt);
        }
        values.keySet().removeAll(expected.keySet());
        return "it contains " + values.keySet() + ", which the log does not have at entry " + lastIndex;
    }

    private String differenceOfRevisions(long upgradedAt, Map<String, Long> changedAt) {
        if (upgradeIndex != upgradedAt) {
            return "its format upgrade is entry " + upgradeIndex + " instead of " + upgradedAt;
        }
        for (String key : values.keySet()) {
            long expected = upgradedAt == 0 ? 0 : Math.max(upgradedAt, changedAt.get(key));
            long revision = revisions.getOrDefault(key, 0L);
            if (revision != expected) {
                return key + " has revision " + revision + " instead of " + expected + " at entry " + lastIndex;
            }
        }
        return null;
    }
}
