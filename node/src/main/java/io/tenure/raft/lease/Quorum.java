package io.tenure.raft.lease;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Counts majorities among members that are identified by their position. A joint configuration has two halves, and
 * needs a majority of each (thesis, 4.3). Immutable.
 */
public final class Quorum {
    private final int[] oldHalf;
    private final int[] newHalf;
    private final boolean isJoint;

    /**
     * Takes the positions of the old and the new voters, in ascending order. They differ only in a joint configuration.
     */
    public Quorum(int[] oldHalf, int[] newHalf) {
        this.oldHalf = oldHalf.clone();
        this.newHalf = newHalf.clone();
        isJoint = !Arrays.equals(oldHalf, newHalf);
    }

    /** Whether the positions that pass the test are a majority of the old voters and of the new voters. */
    public boolean isMetBy(IntPredicate position) {
        return isMajority(oldHalf, position) && (!isJoint || isMajority(newHalf, position));
    }

    /**
     * The largest value that a quorum has reached. Of match indexes, that is what can be committed. Of the ends of
     * promises, it is the end of the lease. Of sequence numbers, it tells which reads are confirmed.
     */
    public long reached(long[] byPosition) {
        long reached = reachedBy(oldHalf, byPosition);
        return isJoint ? Math.min(reached, reachedBy(newHalf, byPosition)) : reached;
    }

    private static boolean isMajority(int[] half, IntPredicate test) {
        int count = 0;
        for (int position : half) {
            count += test.test(position) ? 1 : 0;
        }
        return count >= majority(half);
    }

    private static long reachedBy(int[] half, long[] byPosition) {
        long[] sorted = new long[half.length];
        for (int i = 0; i < half.length; i++) {
            sorted[i] = byPosition[half[i]];
        }
        Arrays.sort(sorted);
        return sorted[sorted.length - majority(half)];
    }

    private static int majority(int[] half) {
        return half.length / 2 + 1;
    }
}
