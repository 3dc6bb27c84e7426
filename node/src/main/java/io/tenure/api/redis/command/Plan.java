package io.tenure.api.redis.command;

import io.tenure.api.redis.pubsub.Message;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import java.util.List;
import java.util.function.Function;

/**
 * A command translated into transaction steps. Adjacent commands may share one transaction.
 *
 * @param conditions apply to the whole transaction, which is then not shared; if one fails, the reply is a null array
 * @param needsTime whether the reply contains a remaining TTL, which only the leader knows
 * @param wording builds the reply; may throw a {@link CommandException}
 * @param endsBatch whether later commands can be planned only after this one has its reply
 * @param messages are published once the steps have committed, and before the reply is built
 */
public record Plan(
        List<KeyCondition> conditions,
        List<KeyStep> steps,
        boolean needsTime,
        Function<Results, Reply> wording,
        long heldBytes,
        boolean endsBatch,
        List<Message> messages)
        implements Task {
    /** Creates a plan that publishes no messages. */
    public Plan(
            List<KeyCondition> conditions,
            List<KeyStep> steps,
            boolean needsTime,
            Function<Results, Reply> wording,
            long heldBytes,
            boolean endsBatch) {
        this(conditions, steps, needsTime, wording, heldBytes, endsBatch, List.of());
    }

    /** Returns a plan with a fixed reply and no steps. */
    static Plan of(Reply reply) {
        return new Plan(List.of(), List.of(), false, results -> reply, reply.heldBytes(), false);
    }

    static Plan of(KeyStep.Builder step, Function<Results, Reply> wording) {
        return of(List.of(step.build()), wording);
    }

    static Plan of(List<KeyStep> steps, Function<Results, Reply> wording) {
        return new Plan(List.of(), steps, false, wording, 0, false);
    }

    static Plan needingTime(List<KeyStep> steps, Function<Results, Reply> wording) {
        return new Plan(List.of(), steps, true, wording, 0, false);
    }

    Plan publishing(List<Message> published) {
        return new Plan(conditions, steps, needsTime, wording, heldBytes, endsBatch, published);
    }

    /** Whether its reply depends on the cluster, and so can be built only as part of a batch. */
    public boolean needsData() {
        return !steps.isEmpty() || !conditions.isEmpty() || !messages.isEmpty();
    }

    public Reply reply(Results results) {
        try {
            return wording.apply(results);
        } catch (CommandException e) {
            return e.reply();
        }
    }
}
