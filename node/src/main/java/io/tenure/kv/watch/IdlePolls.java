package io.tenure.kv.watch;

import io.tenure.protocol.MapKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The polls that are caught up, indexed by the common prefix of their key range. A change costs one lookup for each
 * watched prefix length, and one comparison for each poll whose prefix matches.
 */
final class IdlePolls {
    private final TreeMap<Integer, Map<MapKey, Set<Poll>>> byLength = new TreeMap<>();

    private final Set<Poll> bounded = new LinkedHashSet<>();

    void add(Poll poll) {
        poll.isIdle = true;
        if (poll.untilIndex != Long.MAX_VALUE) {
            bounded.add(poll);
        }
        MapKey prefix = prefixOf(poll);
        byLength.computeIfAbsent(poll.span.prefixLength(), unused -> new HashMap<>())
                .computeIfAbsent(prefix, unused -> new LinkedHashSet<>())
                .add(poll);
    }

    /** Removes the poll, and returns whether it was present. */
    boolean remove(Poll poll) {
        if (!poll.isIdle) {
            return false;
        }
        poll.isIdle = false;
        MapKey prefix = prefixOf(poll);
        Map<MapKey, Set<Poll>> byPrefix = byLength.get(poll.span.prefixLength());
        Set<Poll> polls = byPrefix.get(prefix);
        polls.remove(poll);
        bounded.remove(poll);
        if (polls.isEmpty()) {
            byPrefix.remove(prefix);
        }
        if (byPrefix.isEmpty()) {
            byLength.remove(poll.span.prefixLength());
        }
        return true;
    }

    boolean isEmpty() {
        return byLength.isEmpty();
    }

    /** Returns the number of distinct prefix lengths that are watched. A change costs one lookup for each. */
    int prefixLengths() {
        return byLength.size();
    }

    /** Returns a new list of the polls whose range may contain the key. */
    List<Poll> near(byte[] key) {
        List<Poll> found = new ArrayList<>();
        byLength.forEach((length, byPrefix) -> {
            if (length <= key.length) {
                found.addAll(byPrefix.getOrDefault(MapKey.wrap(Arrays.copyOf(key, length)), Set.of()));
            }
        });
        return found;
    }

    /** Returns a new list of the polls whose requested range of indexes ends at or before {@code index}. */
    List<Poll> endingBy(long index) {
        return bounded.isEmpty()
                ? List.of()
                : bounded.stream().filter(poll -> poll.untilIndex <= index).toList();
    }

    private static MapKey prefixOf(Poll poll) {
        return MapKey.wrap(Arrays.copyOf(poll.span.start(), poll.span.prefixLength()));
    }
}
