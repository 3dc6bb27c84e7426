package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes rounds that share a key take turns, first come, first served, so that they do not conflict with each other.
 * Submissions that wait for the same key join one round. Confined to the network thread.
 */
final class KeyQueues {
    /** How many of a key's newest rounds are asked to accept a submission. */
    private static final int CANDIDATES_MAX = 32;

    private final Map<ByteString, ArrayDeque<Round>> queues =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    /** Returns a new round that can start at once, or null if the submission has to wait. */
    Round add(Submission submission) {
        Round round = roundToJoin(submission);
        if (round == null) {
            round = new Round(submission);
        } else {
            round.submissions.add(submission);
        }
        for (ByteString key : submission.keys) {
            if (round.keys.add(key)) {
                ArrayDeque<Round> queue = queues.computeIfAbsent(key, unused -> new ArrayDeque<>(2));
                round.blockedKeys += queue.isEmpty() ? 0 : 1;
                queue.add(round);
            }
        }
        return round.blockedKeys == 0 ? round : null;
    }

    /**
     * Finds a waiting round that the submission can join. A round may gain only keys that no other round has. Otherwise
     * two rounds could wait for each other.
     */
    private Round roundToJoin(Submission submission) {
        List<ByteString> busy =
                submission.keys.stream().filter(queues::containsKey).toList();
        if (busy.isEmpty()) {
            return null;
        }
        Iterator<Round> newestFirst = queues.get(busy.get(0)).descendingIterator();
        for (int i = 0; i < CANDIDATES_MAX && newestFirst.hasNext(); i++) {
            Round round = newestFirst.next();
            if (round.accepts(submission) && round.keys.containsAll(busy)) {
                return round;
            }
        }
        return null;
    }

    /** Removes a round that has ended, and returns those that can start now. */
    List<Round> remove(Round ended) {
        List<Round> unblocked = new ArrayList<>();
        for (ByteString key : ended.keys) {
            ArrayDeque<Round> queue = queues.get(key);
            queue.remove();
            if (queue.isEmpty()) {
                queues.remove(key);
            } else if (--queue.peek().blockedKeys == 0) {
                unblocked.add(queue.peek());
            }
        }
        return unblocked;
    }
}
