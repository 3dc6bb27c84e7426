package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;

/** Submissions that run one after another, and share one read and one commit. Confined to the network thread. */
final class Round {
    private static final int SUBMISSIONS_MAX = 256;

    final List<Submission> submissions = new ArrayList<>();
    final NavigableSet<ByteString> keys = Submission.newKeySet();

    /** For how many of its keys an earlier round has not ended. It starts when this is 0. */
    int blockedKeys;

    /** The memory of the values that it has read, and of its replies. */
    long heldBytes;

    Round(Submission first) {
        submissions.add(first);
    }

    Caller caller() {
        return submissions.get(0).caller;
    }

    /**
     * The leader authorizes a commit for one caller, so only submissions of the same identity may share it. An identity includes its
     * token, which may be removed on its own. A round that has started has read its keys too early for a new submission.
     */
    boolean accepts(Submission next) {
        return blockedKeys > 0
                && next.caller.identity().equals(caller().identity())
                && next.owner.equals(submissions.get(0).owner)
                && !next.runsAlone
                && !submissions.get(0).runsAlone
                && submissions.size() < SUBMISSIONS_MAX
                && keys.size()
                                + next.keys.stream()
                                        .filter(key -> !keys.contains(key))
                                        .count()
                        <= Submission.KEYS_MAX;
    }

    long firstDeadlineNanos() {
        return submissions.stream().mapToLong(each -> each.deadlineNanos).min().orElseThrow();
    }
}
