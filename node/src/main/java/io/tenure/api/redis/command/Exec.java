package io.tenure.api.redis.command;

import io.tenure.api.redis.pubsub.Message;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the commands between MULTI and EXEC into one plan, a command at a time. What they change in the connection takes effect only
 * when the transaction has succeeded.
 */
final class Exec implements Task.Unfinished {
    record Queued(Command command, Request request) {}

    private final Session session;
    private final List<Queued> commands;
    private final List<KeyCondition> conditions;
    private final ClientState draft;
    private final List<Plan> plans = new ArrayList<>();
    private final List<KeyStep> steps = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private boolean mayChangeState;
    private long heldBytes;

    /** Takes the commands and the conditions of the watched keys, which use {@code heldBytes} of memory. */
    Exec(Session session, List<Queued> commands, List<KeyCondition> conditions, long heldBytes) {
        this.session = session;
        this.commands = commands;
        this.conditions = conditions;
        this.heldBytes = heldBytes;
        draft = session.state.draft();
    }

    @Override
    public long heldBytes() {
        return heldBytes;
    }

    @Override
    public Task planMore() {
        if (plans.size() == commands.size()) {
            return new Plan(
                    conditions,
                    steps,
                    plans.stream().anyMatch(Plan::needsTime),
                    this::succeed,
                    heldBytes,
                    mayChangeState,
                    messages);
        }
        Queued next = commands.get(plans.size());
        if (!(planInDraft(next) instanceof Plan plan)) {
            return Plan.of(new Reply.Failure("EXECABORT Transaction discarded because of: its " + next.command.name()
                    + " command is too large for a transaction, or is not allowed in one"));
        }
        plans.add(plan);
        steps.addAll(plan.steps());
        messages.addAll(plan.messages());
        heldBytes += plan.heldBytes();
        mayChangeState |= next.command.mayChangeState();
        return steps.size() <= Limits.STEPS_MAX
                ? this
                : Plan.of(new Reply.Failure("ERR a transaction of more than " + Limits.STEPS_MAX + " steps; split it"));
    }

    /** As in Redis, a command whose arguments are wrong fails alone. */
    private Task planInDraft(Queued each) {
        ClientState state = session.state;
        session.state = draft;
        try {
            if (draft.hasSelectFailed && each.command.touchesKeys()) {
                throw CommandException.afterFailedSelect();
            }
            return each.command.handler().plan(session, each.request);
        } catch (CommandException e) {
            return Plan.of(e.reply());
        } finally {
            session.state = state;
        }
    }

    private Reply succeed(Results results) {
        if (mayChangeState) {
            session.state = draft.commit();
        }
        List<Reply> replies = new ArrayList<>(plans.size());
        int from = 0;
        for (Plan plan : plans) {
            int count = plan.steps().size();
            replies.add(plan.reply(results.part(from, count, count == steps.size())));
            from += count;
        }
        return new Reply.Array(replies);
    }
}
