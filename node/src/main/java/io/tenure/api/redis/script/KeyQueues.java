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
 * Submissions that wait for the same key join one round, and so do those with free keys that arrive together while
 * other rounds are in progress. Confined to the network thread.
 */
final class KeyQueues {
    /** How many of a key's newest rounds are asked to accept a submission. */
    private static final int CANDIDATES_MAX = 32;

    private final Map<ByteString, ArrayDeque<Round>> queues =
            new TreeMap<>(ByteString.unsignedLexicographicalComparator());

    /** The round that takes submissions whose keys are free, or null. */
    private Round gathering;

    /**
     * Returns a new round that can start at once, or null if the submission has to wait. {@code onGathering} runs if it
     * has opened a round for others to join, which waits for {@link #endGathering}.
     */
    Round add(Submission submission, Runnable onGathering) {
        Round round = roundToJoin(submission);
        if (round != null) {
            round.submissions.add(submission);
            round.hasStrangers |= hasFreeKeys(submission);
        } else {
            round = new Round(submission);
            if (gathering == null && !queues.isEmpty() && mayGather(submission)) {
                gathering = round;
                round.blockedKeys++;
                onGathering.run();
            }
        }
        for (ByteString key : submission.keys) {
            if (round.keys.add(key)) {
                ArrayDeque<Round> queue = queues.computeIfAbsent(key, _ -> new ArrayDeque<>(2));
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
            return gathering != null && mayGather(submission) && gathering.accepts(submission) ? gathering : null;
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

    /** A conflict repeats the whole round, so a submission that has had one gets no strangers. */
    private boolean mayGather(Submission submission) {
        return (gathering == null || gathering.submissions.stream().noneMatch(each -> each.reservesKeys))
                && submission.conflicts == 0
                && !submission.runsAlone
                && !submission.reservesKeys
                && hasFreeKeys(submission);
    }

    private boolean hasFreeKeys(Submission submission) {
        return !submission.keys.isEmpty() && submission.keys.stream().noneMatch(queues::containsKey);
    }

    /** Returns the round that has gathered, which can start now. */
    Round endGathering() {
        Round round = gathering;
        gathering = null;
        round.blockedKeys--;
        return round;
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
