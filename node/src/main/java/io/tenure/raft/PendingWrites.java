package io.tenure.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The writes that wait for their entries to commit. An index is enough to identify an entry, because a leader never
 * truncates its log, and all pending writes end as unknown when it steps down.
 */
final class PendingWrites {
    private final ArrayDeque<Output.Ready> proposed = new ArrayDeque<>();
    private final List<Output.Ready> awaited = new ArrayList<>();

    private int proposedCount;

    /** Adds the first {@code count} tickets, whose entries begin at {@code firstIndex}. */
    void propose(long[] tickets, int count, long firstIndex) {
        int from = 0;
        for (int to = 1; to <= count; to++) {
            if (to == count || tickets[to] != tickets[to - 1] + 1 || tickets[from] == Input.NO_TICKET) {
                proposed.add(new Output.Ready(tickets[from], firstIndex + from, to - from));
                from = to;
            }
        }
        proposedCount += count;
    }

    void await(long ticket, long index) {
        awaited.add(new Output.Ready(ticket, index));
    }

    int size() {
        return proposedCount + awaited.size();
    }

    /** Completes the writes whose entries are committed. */
    void onCommit(long commitIndex, Output output) {
        while (!proposed.isEmpty() && proposed.peek().index() <= commitIndex) {
            Output.Ready oldest = proposed.poll();
            int committed = (int) Math.min(oldest.count(), commitIndex - oldest.index() + 1);
            output.ready.add(oldest.part(0, committed));
            proposedCount -= committed;
            if (committed < oldest.count()) {
                proposed.addFirst(oldest.part(committed, oldest.count()));
            }
        }
        awaited.removeIf(each -> each.index() <= commitIndex && output.ready.add(each));
    }

    /** Leadership is over: the entries may yet be committed by another leader, or be lost. */
    void onLeadershipLost(Output output) {
        proposed.forEach(each -> refuse(each, output));
        awaited.forEach(each -> refuse(each, output));
        proposed.clear();
        proposedCount = 0;
        awaited.clear();
    }

    private static void refuse(Output.Ready each, Output output) {
        for (int i = 0; i < each.count(); i++) {
            output.refused.add(new Output.Refused(each.ticket() + i, Outcome.UNKNOWN));
        }
    }
}
