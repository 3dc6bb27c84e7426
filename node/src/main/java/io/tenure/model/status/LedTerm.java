package io.tenure.model.status;

import io.tenure.raft.RaftView;
import io.tenure.raft.Role;

/**
 * The latest term in which this process has committed an entry as the leader. All older leases had ended by then.
 *
 * @param isOver whether it has stepped down since
 */
public record LedTerm(long term, boolean isOver) {
    public static final LedTerm NONE = new LedTerm(-1, true);

    /** Returns the updated record for the current Raft state, or null if nothing has changed. */
    public LedTerm next(RaftView raft) {
        boolean leads = raft.role() == Role.LEADER;
        if (leads && raft.currentTerm() == term) {
            return null;
        }
        if (leads && raft.log().term(raft.commitIndex()) == raft.currentTerm()) {
            return new LedTerm(raft.currentTerm(), false);
        }
        return isOver ? null : new LedTerm(term, true);
    }
}
