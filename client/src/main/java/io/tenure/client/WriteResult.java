package io.tenure.client;

import io.tenure.client.logic.Result;
import io.tenure.protocol.proto.TransactionReply;
import java.util.List;
import java.util.Optional;

/**
 * A write that is over: done, or certainly not, as a condition did not hold.
 *
 * <p>If its first answer got lost, the cluster still knows whether it held and changed something, its revision, a sum and a length. It does
 * not keep the conflict, previous values, or the results of several steps: those are empty then.
 *
 * @param node id of the node that confirmed it
 * @param term of that node then
 * @param index of the write in the replicated log; a later write has a larger one, unless it changed nothing
 * @param held whether all its conditions held, and each addition had a sum
 * @param changed whether it changed a key; of a deletion, whether there was something
 * @param conflict why it did not hold
 * @param steps one for each step of a transaction that held
 */
public record WriteResult(
        int node,
        long term,
        long index,
        boolean held,
        boolean changed,
        Optional<Conflict> conflict,
        List<StepResult> steps) {
    /** Copies the list. */
    public WriteResult {
        steps = List.copyOf(steps);
    }

    /** Of a plain SET. */
    public WriteResult(int node, long term, long index) {
        this(node, term, index, true, true, Optional.empty(), List.of());
    }

    static WriteResult of(Result.Judged judged) {
        TransactionReply reply = judged.reply();
        StepResult[] steps = new StepResult[reply.getStepsCount()];
        for (int i = 0; i < steps.length; i++) {
            steps[i] = new StepResult(reply.getSteps(i), reply.getTimeMillis());
        }
        return new WriteResult(
                judged.node(),
                judged.term(),
                judged.index(),
                reply.getHeld(),
                reply.getChanged(),
                reply.hasFailedKey()
                        ? Optional.of(new Conflict(reply.getFailedAt(), Versioned.of(reply.getFailedKey())))
                        : Optional.empty(),
                List.of(steps));
    }

    /**
     * Of the keys that it set; {@link Versioned#NO_REVISION} if it changed nothing. A cluster's first write that is no plain SET gives all older keys
     * a new one.
     */
    public long revision() {
        return changed ? index : Versioned.NO_REVISION;
    }

    /**
     * Of {@link TenureClient#add}.
     *
     * @throws IllegalStateException if there is none
     */
    public long sum() {
        if (steps.size() != 1 || steps.get(0).skipped()) {
            throw new IllegalStateException(
                    held
                            ? "no sum: the write was no single addition"
                            : "no sum: the value is no whole number, the sum is beyond 64 bits, or a condition did not hold");
        }
        return steps.get(0).number();
    }
}
