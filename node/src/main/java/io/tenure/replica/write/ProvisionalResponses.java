package io.tenure.replica.write;

import io.tenure.model.request.Response;
import io.tenure.model.request.TicketBits;
import io.tenure.model.request.TxnResult;
import io.tenure.raft.Input;
import io.tenure.raft.RaftView;
import java.util.function.Consumer;
import org.agrona.collections.LongArrayList;

/**
 * Tells far clients where their writes were appended, and has the core offer those entries for early commit, so that a
 * follower can confirm them (docs/internals/early-commit.md). Confined to the Raft agent's thread.
 */
final class ProvisionalResponses {
    /**
     * A transaction with a larger result gets no provisional response, because a second copy would delay the client's
     * other responses.
     */
    private static final int RESULT_BYTES_MAX = 64 << 10;

    private final RaftView raft;
    private final Consumer<Input> step;
    private final PendingRequests pending;

    ProvisionalResponses(RaftView raft, Consumer<Input> step, PendingRequests pending) {
        this.raft = raft;
        this.step = step;
        this.pending = pending;
    }

    /**
     * Call it right after the writes were proposed at {@code firstIndex}. The core has appended some of them, and
     * refused all later ones.
     */
    void onProposed(LongArrayList tickets, long firstIndex) {
        int appended = (int) (raft.log().lastIndex() - firstIndex + 1);
        long offeredIndex = 0;
        int from = 0;
        while (from < appended) {
            long ticket = tickets.getLong(from);
            int count = 1;
            while (from + count < appended && tickets.getLong(from + count) == ticket + count) {
                count++;
            }
            if (TicketBits.wantsProvisional(ticket)
                    && (offeredIndex > 0 || raft.mayOffer())
                    && respond(ticket, count, firstIndex + from)) {
                offeredIndex = firstIndex + from + count - 1;
            }
            from += count;
        }
        if (offeredIndex > 0) {
            step.accept(new Input.Offer(offeredIndex));
        }
    }

    private boolean respond(long ticket, int count, long index) {
        TxnResult result = pending.resultOf(ticket);
        if (result != null && PendingRequests.bytesOf(result) > RESULT_BYTES_MAX) {
            return false;
        }
        pending.respondProvisionally(new Response.Provisional(ticket, count, raft.currentTerm(), index, result));
        return true;
    }
}
