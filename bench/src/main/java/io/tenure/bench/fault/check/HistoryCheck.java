package io.tenure.bench.fault.check;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Checks that the responses for one key are linearizable. The log gives the order of the key's versions, so no search
 * is needed. A write is placed at its revision. Any other response is placed at the earliest version that matches it
 * and respects real-time order, which leaves the most options for later responses.
 */
public final class HistoryCheck {
    private final String key;
    private final Violations violations;
    private final List<Version> versions = new ArrayList<>(List.of(Version.ABSENT));
    private final Map<Version, Integer> positions = new HashMap<>();
    private final BitSet acknowledged = new BitSet();
    /**
     * The writes with an unknown outcome, each with the newest version that any client had seen when the write began.
     */
    private final List<Placed> unknown = new ArrayList<>();

    private record Placed(Exchange exchange, int position) {}

    private HistoryCheck(String key, List<Version> logged, Violations violations) {
        this.key = key;
        this.violations = violations;
        for (Version version : logged) {
            positions.put(version, versions.size());
            versions.add(version);
        }
    }

    /** Checks all requests for a key against all versions of that key in the log. */
    public static void run(String key, Collection<Exchange> history, List<Version> logged, Violations violations) {
        HistoryCheck check = new HistoryCheck(key, logged, violations);
        check.placeAll(history.stream()
                .sorted(Comparator.comparingLong(Exchange::invokeNanos))
                .toList());
        check.explainUnacknowledged();
    }

    private void placeAll(List<Exchange> history) {
        Queue<Placed> inFlight = new PriorityQueue<>(
                Comparator.comparingLong(placed -> placed.exchange().returnNanos()));
        int newest = 0;
        for (Exchange exchange : history) {
            if (violations.isFull()) {
                return;
            }
            while (!inFlight.isEmpty() && inFlight.peek().exchange().returnNanos() < exchange.invokeNanos()) {
                newest = Math.max(newest, inFlight.remove().position());
            }
            switch (exchange.outcome()) {
                case CHANGED -> inFlight.add(new Placed(exchange, positionOfWrite(exchange, newest)));
                case FOUND, CONDITION_FAILED -> inFlight.add(new Placed(exchange, positionOfRead(exchange, newest)));
                case UNKNOWN -> unknown.add(new Placed(exchange, newest));
                case NOT_DONE -> {}
            }
        }
    }

    private int positionOfWrite(Exchange write, int newest) {
        Integer position = positions.get(write.observed());
        if (position == null) {
            addViolation(write + " is not in the log");
            return newest;
        }
        if (acknowledged.get(position)) {
            addViolation(write + " shares its entry with another write");
        } else if (position <= newest) {
            addViolation(write + " began after a client had seen " + versions.get(newest));
        } else if (!write.request().canTurn(versions.get(position - 1), versions.get(position))) {
            addViolation(write + " must not have changed " + versions.get(position - 1));
        }
        acknowledged.set(position);
        return position;
    }

    private int positionOfRead(Exchange read, int newest) {
        for (int position = newest; position < versions.size(); position++) {
            if (read.matches(versions.get(position))) {
                return position;
            }
        }
        addViolation(read + " matches no version from " + versions.get(newest) + " on");
        return newest;
    }

    /**
     * Matches each unacknowledged version with one write whose outcome is unknown. Writes with restrictive conditions
     * are matched first, because the others may be needed for later versions.
     */
    private void explainUnacknowledged() {
        for (int position = acknowledged.nextClearBit(1);
                position < versions.size();
                position = acknowledged.nextClearBit(position + 1)) {
            int at = position;
            Optional<Placed> cause = unknown.stream()
                    .filter(write -> write.position() < at
                            && write.exchange().request().canTurn(versions.get(at - 1), versions.get(at)))
                    .min(Comparator.comparing(
                            write -> write.exchange().request().guard()));
            if (cause.isPresent()) {
                unknown.remove(cause.get());
            } else {
                addViolation(versions.get(at) + " is in the log, but no acknowledged or unknown write explains it");
            }
        }
    }

    private void addViolation(String violation) {
        violations.add(key + ": " + violation);
    }
}
