package io.tenure.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A node's {@code snapshot.txt} as people read it; of plain words.
 *
 * @param lastIndex of the last entry whose effect it holds
 * @param values by key
 * @param switchIndex of the switch of formats; 0 before it
 * @param revisions by key; none before the switch
 */
public record SnapshotText(long lastIndex, Map<String, String> values, long switchIndex, Map<String, Long> revisions) {
    /** One from before the switch of formats. */
    public SnapshotText(long lastIndex, Map<String, String> values) {
        this(lastIndex, values, 0, Map.of());
    }

    /** Reads one; null if the node has none. */
    static SnapshotText read(Path folder) throws IOException {
        Path file = folder.resolve("snapshot.txt");
        if (!Files.exists(file)) {
            return null;
        }
        long last = 0;
        long switchIndex = 0;
        Map<String, Long> revisions = new TreeMap<>();
        Map<String, String> values = new TreeMap<>();
        for (String line : Files.readAllLines(file)) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("last")) {
                last = Long.parseLong(words[1]);
            } else if (words[0].equals("switchIndex")) {
                switchIndex = Long.parseLong(words[1]);
            } else if (words[0].equals("SET")) {
                values.put(words[1], words[2]);
                if (words.length > 3) {
                    revisions.put(words[1], Long.parseLong(words[words.length - 1]));
                }
            }
        }
        return new SnapshotText(last, values, switchIndex, revisions);
    }

    /**
     * Holds it against a whole log.
     *
     * @return what is wrong, or null
     */
    public String difference(List<String> log) {
        if (lastIndex > log.size()) {
            return "it is of entry " + lastIndex + ", and the log has " + log.size();
        }
        Map<String, String> expected = new TreeMap<>();
        Map<String, Long> changedAt = new TreeMap<>();
        long switchedAt = 0;
        long index = 0;
        for (String line : log.subList(0, (int) lastIndex)) {
            index++;
            Optional<LogLine> parsed = LogLine.parse(line);
            if (switchedAt == 0 && parsed.filter(LogLine::isSwitch).isPresent()) {
                switchedAt = index;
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
            return differenceOfRevisions(switchedAt, changedAt);
        }
        values.keySet().removeAll(expected.keySet());
        return "it holds " + values.keySet() + ", which nobody had written by entry " + lastIndex;
    }

    private String differenceOfRevisions(long switchedAt, Map<String, Long> changedAt) {
        if (switchIndex != switchedAt) {
            return "its switch is entry " + switchIndex + " instead of " + switchedAt;
        }
        for (String key : values.keySet()) {
            long expected = switchedAt == 0 ? 0 : Math.max(switchedAt, changedAt.get(key));
            long revision = revisions.getOrDefault(key, 0L);
            if (revision != expected) {
                return key + " has revision " + revision + " instead of " + expected + " at entry " + lastIndex;
            }
        }
        return null;
    }
}
