package io.tenure.bench.fault.check;

import io.tenure.bench.harness.process.LogLine;
import io.tenure.bench.harness.process.LogText;
import io.tenure.history.History;
import io.tenure.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Checks a log against a history whose values are unique and need no escapes. Each acknowledged write must appear
 * exactly once, a write with an unknown outcome at most once, and no other write at all.
 */
final class LogAudit {
    private static final int PROBLEMS_MAX = 20;

    private final List<String> problems = new ArrayList<>();
    private int more;

    private LogAudit() {}

    /** Returns one message for each violation. The caller checks the {@code otherKeys} in another way. */
    static List<String> of(History history, LogText log, Predicate<String> otherKeys) {
        LogAudit audit = new LogAudit();
        Map<String, List<Integer>> places = audit.places(log, otherKeys);
        for (Operation operation : history.operations()) {
            if (operation.kind() == Operation.Kind.WRITE) {
                audit.verify(operation, places.remove(operation.key() + " " + operation.value()));
            }
        }
        places.forEach((write, lines) ->
                audit.addViolation("line " + lines.get(0) + " contains SET " + write + ", which no client wrote"));
        if (audit.more > 0) {
            audit.problems.add("and " + audit.more + " more");
        }
        return audit.problems;
    }

    private Map<String, List<Integer>> places(LogText log, Predicate<String> otherKeys) {
        Map<String, List<Integer>> places = new HashMap<>();
        long lastTerm = -1;
        int number = 0;
        boolean isUpgraded = !LogLine.hasUpgrade(log.lines());
        for (String line : log.lines()) {
            number++;
            String[] words = line.split(" ", -1);
            long term = Long.parseLong(words[words.length - 1]);
            if (term < lastTerm) {
                addViolation("line " + number + " has term " + term + " after term " + lastTerm);
            }
            lastTerm = term;
            LogLine parsed = LogLine.parse(line).orElse(null);
            if (parsed == null || (parsed.needsUpgrade() && !isUpgraded)) {
                addViolation("line " + number + " is neither a write nor a NO-OP: " + line);
                continue;
            }
            isUpgraded |= parsed.isUpgrade();
            for (LogLine.Effect effect : parsed.effects()) {
                if (otherKeys.test(effect.key())) {
                    continue;
                }
                if (effect.value() == null) {
                    addViolation("line " + number + " contains DEL " + effect.key() + ", which no client wrote");
                } else {
                    places.computeIfAbsent(effect.key() + " " + effect.value(), write -> new ArrayList<>())
                            .add(number);
                }
            }
        }
        return places;
    }

    private void verify(Operation write, List<Integer> lines) {
        int times = lines == null ? 0 : lines.size();
        if (times > 1) {
            addViolation(write + " took effect " + times + " times, lines " + lines);
        } else if (times == 0 && write.outcome() == Operation.Outcome.OK) {
            addViolation(write + " was acknowledged and is not in the log");
        } else if (times == 1 && write.outcome() == Operation.Outcome.FAIL) {
            addViolation(write + " was reported as not done, but is in line " + lines.get(0));
        }
    }

    private void addViolation(String problem) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(problem);
        } else {
            more++;
        }
    }
}
