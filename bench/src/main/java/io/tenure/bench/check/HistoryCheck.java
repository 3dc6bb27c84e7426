package io.tenure.bench.check;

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
 * Whether what clients were told of one key is linearizable. The log gives the order of its versions, so there is no search: a write
 * stands at its revision, and an answer that changed nothing at the earliest version that it is true of and real time allows, which
 * leaves most room to those after it.
 */
public final class HistoryCheck {
    private final String key;
    private final Violations violations;
    private final List<Version> versions = new ArrayList<>(List.of(Version.ABSENT));
    private final Map<Version, Integer> places = new HashMap<>();
    private final BitSet acknowledged = new BitSet();
    /** Each with the newest version that somebody had been told of when it began. */
    private final List<Placed> unknown = new ArrayList<>();

    private record Placed(Exchange exchange, int place) {}

    private HistoryCheck(String key, List<Version> logged, Violations violations) {
        this.key = key;
        this.violations = violations;
        for (Version version : logged) {
            places.put(version, versions.size());
            versions.add(version);
        }
    }

    /** Holds all that was ever asked of a key against all its versions in the log. */
    public static void run(String key, Collection<Exchange> history, List<Version> logged, Violations violations) {
        HistoryCheck check = new HistoryCheck(key, logged, violations);
        check.placeAll(history.stream()
                .sorted(Comparator.comparingLong(Exchange::invokeNanos))
                .toList());
        check.explainUnacknowledged();
    }

    private void placeAll(List<Exchange> history) {
        Queue<Placed> underWay = new PriorityQueue<>(
                Comparator.comparingLong(placed -> placed.exchange().returnNanos()));
        int newest = 0;
        for (Exchange exchange : history) {
            if (violations.isFull()) {
                return;
            }
            while (!underWay.isEmpty() && underWay.peek().exchange().returnNanos() < exchange.invokeNanos()) {
                newest = Math.max(newest, underWay.remove().place());
            }
            switch (exchange.answer()) {
                case CHANGED -> underWay.add(new Placed(exchange, placeOfChange(exchange, newest)));
                case FOUND, DID_NOT_HOLD -> underWay.add(new Placed(exchange, placeOfLook(exchange, newest)));
                case UNKNOWN -> unknown.add(new Placed(exchange, newest));
                case NOT_DONE -> {}
            }
        }
    }

    private int placeOfChange(Exchange write, int newest) {
        Integer place = places.get(write.told());
        if (place == null) {
            complain(write + " is not in the log");
            return newest;
        }
        if (acknowledged.get(place)) {
            complain(write + " shares its entry with another write");
        } else if (place <= newest) {
            complain(write + " began after somebody was told of " + versions.get(newest));
        } else if (!write.request().makes(versions.get(place - 1), versions.get(place))) {
            complain(write + " must not have changed " + versions.get(place - 1));
        }
        acknowledged.set(place);
        return place;
    }

    private int placeOfLook(Exchange look, int newest) {
        for (int place = newest; place < versions.size(); place++) {
            if (look.isTrueOf(versions.get(place))) {
                return place;
            }
        }
        complain(look + " is true of no version from " + versions.get(newest) + " on");
        return newest;
    }

    /** A write of unknown outcome explains one version. Those with narrow guards are spent first: the others may be needed later. */
    private void explainUnacknowledged() {
        for (int place = acknowledged.nextClearBit(1);
                place < versions.size();
                place = acknowledged.nextClearBit(place + 1)) {
            int at = place;
            Optional<Placed> cause = unknown.stream()
                    .filter(write -> write.place() < at
                            && write.exchange().request().makes(versions.get(at - 1), versions.get(at)))
                    .min(Comparator.comparing(
                            write -> write.exchange().request().guard()));
            if (cause.isPresent()) {
                unknown.remove(cause.get());
            } else {
                complain(versions.get(at) + " is in the log, and nobody was told \"done\" or \"unknown\" of it");
            }
        }
    }

    private void complain(String violation) {
        violations.add(key + ": " + violation);
    }
}
