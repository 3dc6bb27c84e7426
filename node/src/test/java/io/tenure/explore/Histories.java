package io.tenure.explore;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Assigns an ID to each distinct history. */
final class Histories {
    private final Map<History, Integer> ids = new HashMap<>();
    private final List<History> histories = new ArrayList<>();
    private final List<Integer> withoutCounters = new ArrayList<>();
    private final List<int[]> renamed = new ArrayList<>();

    int id(History history) {
        Integer known = ids.putIfAbsent(history, histories.size());
        if (known != null) {
            return known;
        }
        histories.add(history);
        withoutCounters.add(0);
        renamed.add(new int[LocalStates.RENAMINGS.length]);
        return histories.size() - 1;
    }

    History get(int id) {
        return histories.get(id);
    }

    /** Returns the ID of the history with its counters reset. */
    int withoutCounters(int id) {
        if (withoutCounters.get(id) == 0) {
            withoutCounters.set(id, id(histories.get(id).withoutCounters()) + 1);
        }
        return withoutCounters.get(id) - 1;
    }

    /** Returns the history with permuted node IDs. */
    int renamed(int id, int renaming) {
        int known = renamed.get(id)[renaming];
        if (known == 0) {
            known = id(histories.get(id).renamed(LocalStates.RENAMINGS[renaming])) + 1;
            renamed.get(id)[renaming] = known;
        }
        return known - 1;
    }

    int size() {
        return histories.size();
    }
}
