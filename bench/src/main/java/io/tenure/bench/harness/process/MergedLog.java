package io.tenure.bench.harness.process;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A log that is merged from parts. The nodes' current logs must agree wherever they overlap. Archived segments fill the
 * gaps by majority vote, because nothing repairs corruption in them.
 */
final class MergedLog {
    private static final int PROBLEMS_MAX = 5;

    private final List<String> lines = new ArrayList<>();
    private final List<String> sources = new ArrayList<>();
    private final Map<Integer, Map<String, Integer>> votes = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();
    private int more;

    /** Adds an archived segment. Call this after the current logs of all nodes have been added. */
    void addArchived(long firstIndex, List<String> piece) {
        int at = Math.toIntExact(firstIndex - 1);
        for (String line : piece) {
            if (at >= lines.size() || lines.get(at) == null) {
                votes.computeIfAbsent(at, place -> new HashMap<>()).merge(line, 1, Integer::sum);
            }
            at++;
        }
    }

    /** Fills each gap with the line that most archived segments have. */
    void fillGaps() {
        votes.forEach((at, counts) -> {
            int most = Collections.max(counts.values());
            List<String> winners = counts.keySet().stream()
                    .filter(line -> counts.get(line) == most)
                    .toList();
            if (winners.size() > 1) {
                addViolation("archived segments disagree on entry " + (at + 1) + ": " + winners);
            }
            put(at, "archived segments", winners.get(0));
        });
        votes.clear();
    }

    /** Adds a node's current log. */
    void add(String source, long firstIndex, List<String> piece) {
        long index = firstIndex;
        for (String line : piece) {
            add(source, index, line);
            index++;
        }
    }

    private void add(String source, long index, String line) {
        int at = Math.toIntExact(index - 1);
        if (at >= lines.size() || lines.get(at) == null) {
            put(at, source, line);
        } else if (!lines.get(at).equals(line)) {
            addViolation("entry " + index + " is \"" + lines.get(at) + "\" at " + sources.get(at) + " and \"" + line
                    + "\" at " + source);
        }
    }

    private void put(int at, String source, String line) {
        while (lines.size() <= at) {
            lines.add(null);
            sources.add(null);
        }
        lines.set(at, line);
        sources.set(at, source);
    }

    /** Returns messages about conflicting and missing entries. */
    List<String> problems() {
        int hole = lines.indexOf(null);
        if (hole >= 0) {
            addViolation("entry " + (hole + 1) + " and "
                    + (lines.stream().filter(line -> line == null).count() - 1) + " others are in no file");
        }
        List<String> all = new ArrayList<>(problems);
        if (more > 0) {
            all.add("and " + more + " more differences");
        }
        return all;
    }

    /** Returns the merged log, in which missing entries are skipped. */
    LogText text() {
        StringBuilder text = new StringBuilder();
        for (String line : lines) {
            if (line != null) {
                text.append(line).append('\n');
            }
        }
        return new LogText(text.toString());
    }

    private void addViolation(String problem) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(problem);
        } else {
            more++;
        }
    }
}
