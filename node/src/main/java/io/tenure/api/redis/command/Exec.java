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
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Turns the commands between MULTI and EXEC into one plan, a command at a time, or into one job if there are scripts.
 * What they change in the connection takes effect only when the transaction has succeeded.
 */
final class Exec implements Task.Unfinished {
    record Queued(Command command, Request request) {}

    private final Session session;
    private final List<Queued> commands;
    private final List<KeyCondition> conditions;
    private final ClientState draft;

    /** The queued commands, each as a plan or a script job. */
    private final List<Task> tasks = new ArrayList<>();

    private final List<KeyStep> steps = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private TransactionSize size = TransactionSize.NONE;
    private boolean mayChangeState;
    private boolean hasScript;
    private boolean needsTime;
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
        if (tasks.size() == commands.size()) {
            return hasScript
                    ? (Task.Job) this::runWithScripts
                    : new Plan(conditions, steps, needsTime, this::succeed, heldBytes, mayChangeState, messages);
        }
        Queued next = commands.get(tasks.size());
        Task task;
        try {
            task = planInDraft(next);
        } catch (CommandException e) {
            task = Plan.of(e.reply());
            // As in Redis, a command whose arguments are wrong fails alone, but one that is not allowed fails the
            // transaction.
            if (next.command.keys().equals(Command.Keys.OF_SCRIPT)
                    && e.getMessage().startsWith(Scripts.REFUSED)) {
                return task;
            }
        }
        tasks.add(task);
        mayChangeState |= next.command.mayChangeState();
        if (task instanceof ScriptJob) {
            hasScript = true;
            return this;
        }
        if (!(task instanceof Plan plan)) {
            return Plan.of(new Reply.Failure("EXECABORT Transaction discarded because of: its " + next.command.name()
                    + " command is too large for a transaction, or is not allowed in one"));
        }
        needsTime |= plan.needsTime();
        steps.addAll(plan.steps());
        // This also makes each step remember its encoded size, which would take long to compute for all at once.
        size = size.plus(TransactionSize.of(plan));
        messages.addAll(plan.messages());
        heldBytes += plan.heldBytes();
        return size.steps() <= Limits.STEPS_MAX
                ? this
                : Plan.of(new Reply.Failure("ERR a transaction of more than " + Limits.STEPS_MAX + " steps; split it"));
    }

    private Task planInDraft(Queued each) {
        ClientState state = session.state;
        session.state = draft;
        try {
            if (draft.hasSelectFailed && each.command.touchesKeys()) {
                throw CommandException.afterFailedSelect();
            }
            return each.command.handler().plan(session, each.request);
        } finally {
            session.state = state;
        }
    }

    private CompletableFuture<Reply> runWithScripts() {
        return ScriptJob.transact(session, conditions, tasks).thenApply(reply -> {
            if (reply.getAborted()) {
                return Reply.NULL_ARRAY;
            }
            commitState();
            return new Reply.Array(IntStream.range(0, tasks.size())
                    .mapToObj(place -> ScriptJob.reply(tasks.get(place), reply.getResults(place)))
                    .toList());
        });
    }

    private void commitState() {
        if (mayChangeState) {
            session.state = draft.commit();
        }
    }

    private Reply succeed(Results results) {
        commitState();
        List<Reply> replies = new ArrayList<>(tasks.size());
        int from = 0;
        for (Task task : tasks) {
            Plan plan = (Plan) task;
            int count = plan.steps().size();
            replies.add(plan.reply(results.part(from, count, count == steps.size())));
            from += count;
        }
        return new Reply.Array(replies);
    }
}
