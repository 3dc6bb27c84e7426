package io.tenure.kv.watch;

import java.nio.ByteBuffer;
import java.util.ArrayList;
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
    private final TreeMap<Integer, Map<ByteBuffer, Set<Poll>>> byLength = new TreeMap<>();

    private final Set<Poll> bounded = new LinkedHashSet<>();

    void add(Poll poll) {
        poll.isIdle = true;
        if (poll.untilIndex != Long.MAX_VALUE) {
            bounded.add(poll);
        }
        ByteBuffer prefix = prefixOf(poll);
        byLength.computeIfAbsent(prefix.remaining(), unused -> new HashMap<>())
                .computeIfAbsent(prefix, unused -> new LinkedHashSet<>())
                .add(poll);
    }

    /** Removes the poll, and returns whether it was present. */
    boolean remove(Poll poll) {
        if (!poll.isIdle) {
            return false;
        }
        poll.isIdle = false;
        ByteBuffer prefix = prefixOf(poll);
        Map<ByteBuffer, Set<Poll>> byPrefix = byLength.get(prefix.remaining());
        Set<Poll> polls = byPrefix.get(prefix);
        polls.remove(poll);
        bounded.remove(poll);
        if (polls.isEmpty()) {
            byPrefix.remove(prefix);
        }
        if (byPrefix.isEmpty()) {
            byLength.remove(prefix.remaining());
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
                found.addAll(byPrefix.getOrDefault(ByteBuffer.wrap(key, 0, length), Set.of()));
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

    private static ByteBuffer prefixOf(Poll poll) {
        return ByteBuffer.wrap(poll.span.start(), 0, poll.span.prefixLength());
    }
}
