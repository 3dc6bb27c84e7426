package io.tenure.kv.watch;

import io.tenure.model.request.RangeTree;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The polls that are caught up, by their key range. */
final class IdlePolls {
    private final RangeTree<Poll> byRange = new RangeTree<>();
    private final Set<Poll> bounded = new LinkedHashSet<>();

    void add(Poll poll) {
        poll.isIdle = true;
        if (poll.untilIndex != Long.MAX_VALUE) {
            bounded.add(poll);
        }
        byRange.add(poll.span, poll);
    }

    /** Removes the poll, and returns whether it was present. */
    boolean remove(Poll poll) {
        if (!poll.isIdle) {
            return false;
        }
        poll.isIdle = false;
        bounded.remove(poll);
        return byRange.remove(poll.span, poll);
    }

    boolean isEmpty() {
        return byRange.isEmpty();
    }

    /** Returns a new list of the polls whose range contains the key. */
    List<Poll> containing(byte[] key) {
        List<Poll> found = new ArrayList<>();
        RangeTree.Keys keys = RangeTree.Keys.of(key, 0, key.length);
        for (RangeTree.Node<Poll> node = byRange.nextWithAny(keys, null);
                node != null;
                node = byRange.nextWithAny(keys, node.range())) {
            found.addAll(node.watchers());
        }
        return found;
    }

    /** Returns a new list of the polls whose requested range of indexes ends at or before {@code index}. */
    List<Poll> endingBy(long index) {
        return bounded.isEmpty()
                ? List.of()
                : bounded.stream().filter(poll -> poll.untilIndex <= index).toList();
    }
}
