package io.tenure.redis;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.Result;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.StepReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.redis.Command.Keys;
import io.tenure.redis.Command.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A connection's transaction: the keys that it watches, and the commands between MULTI and EXEC. */
final class Multi {
    private static final Reply QUEUED = new Reply.Status("QUEUED");
    private static final int COMMANDS_MAX = 4 * Limits.KEYS_A_REQUEST_MAX;

    /** Revision and deadline: as in Redis, an EXPIRE of somebody else counts as a change. */
    private static final int CONDITIONS_A_KEY = 2;

    private record Queued(Command command, Request request) {}

    private final Session session;
    private final Map<ByteString, StepReply> watched = new LinkedHashMap<>();
    private final List<Queued> queued = new ArrayList<>();
    private long queuedBytes;
    private long watchedBytes;
    private boolean isOpen;
    private boolean hasRefused;

    /** A WATCH has failed, and whoever sends on without looking must not go unguarded. */
    private boolean isUnguarded;

    Multi(Session session) {
        this.session = session;
    }

    static List<Command> all() {
        return List.of(
                new Command(
                        "multi",
                        1,
                        Kind.CONTROL,
                        Keys.NONE,
                        (session, request) -> session.multi().open()),
                new Command(
                        "exec",
                        1,
                        Kind.CONTROL,
                        Keys.NONE,
                        (session, request) -> session.multi().execute()),
                new Command(
                        "discard",
                        1,
                        Kind.CONTROL,
                        Keys.NONE,
                        (session, request) -> session.multi().discard()),
                new Command(
                        "watch",
                        -2,
                        Kind.CONTROL,
                        Keys.ALL,
                        (session, request) -> session.multi().watch(request)),
                Command.local(
                        "unwatch", 1, (session, request) -> session.multi().unwatch()));
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean isWatching() {
        return !watched.isEmpty();
    }

    long heldBytes() {
        return queuedBytes + watchedBytes;
    }

    /** A command was refused before its handler saw it. */
    void onRefused(Command command) {
        hasRefused |= isOpen;
        isUnguarded |= !isOpen && command != null && command.name().equals("watch");
    }

    private Plan open() {
        if (isOpen) {
            throw new CommandException("ERR MULTI calls can not be nested");
        }
        isOpen = true;
        return Plan.of(Reply.OK);
    }

    Plan queue(Command command, Request request) {
        if (command.kind() == Kind.ALONE) {
            throw refuse("ERR Command not allowed inside a transaction: " + command.name());
        }
        if (queued.size() == COMMANDS_MAX
                || queuedBytes + request.heldBytes() > session.port().commandBytesMax()) {
            throw refuse("ERR a transaction of more than " + COMMANDS_MAX + " commands or "
                    + session.port().commandBytesMax() + " bytes; split it");
        }
        queued.add(new Queued(command, request));
        queuedBytes += request.heldBytes();
        return Plan.of(QUEUED);
    }

    private CommandException refuse(String why) {
        hasRefused = true;
        return new CommandException(why);
    }

    private Plan discard() {
        if (!isOpen) {
            throw new CommandException("ERR DISCARD without MULTI");
        }
        reset();
        return Plan.of(Reply.OK);
    }

    private Plan execute() {
        if (!isOpen) {
            throw new CommandException("ERR EXEC without MULTI");
        }
        List<Queued> commands = List.copyOf(queued);
        List<KeyCondition> conditions = conditions();
        boolean isDiscarded = hasRefused;
        boolean isAborted = isUnguarded;
        reset();
        if (isDiscarded) {
            throw new CommandException("EXECABORT Transaction discarded because of previous errors.");
        }
        return isAborted
                ? Plan.of(Reply.NULL_ARRAY)
                : joined(conditions, commands.stream().map(this::plan).toList());
    }

    private List<KeyCondition> conditions() {
        List<KeyCondition> conditions = new ArrayList<>();
        watched.forEach((key, seen) -> {
            conditions.add(Steps.when(key).setRevision(seen.getRevision()).build());
            conditions.add(
                    Steps.when(key).setDeadlineMillis(seen.getDeadlineMillis()).build());
        });
        return conditions;
    }

    /** As in Redis, a command whose arguments are wrong fails alone. */
    private Plan plan(Queued each) {
        Task task;
        try {
            task = each.command.handler().plan(session, each.request);
        } catch (CommandException e) {
            return Plan.of(e.reply());
        }
        if (task instanceof Plan plan) {
            return plan;
        }
        throw new CommandException("EXECABORT Transaction discarded because of: its " + each.command.name()
                + " is too large for a transaction");
    }

    private static Plan joined(List<KeyCondition> conditions, List<Plan> plans) {
        List<KeyStep> steps =
                plans.stream().flatMap(plan -> plan.steps().stream()).toList();
        return new Plan(conditions, steps, plans.stream().anyMatch(Plan::needsTime), results -> {
            List<Reply> replies = new ArrayList<>(plans.size());
            int from = 0;
            for (Plan plan : plans) {
                int count = plan.steps().size();
                replies.add(plan.reply(results.part(from, count, count == steps.size())));
                from += count;
            }
            return new Reply.Array(replies);
        });
    }

    /** By a transaction, as keys have revisions only from the cluster's first one on. */
    private Task.Job watch(Request request) {
        if (isOpen) {
            throw new CommandException("ERR WATCH inside MULTI is not allowed");
        }
        List<ByteString> keys = request.from(1).stream()
                .distinct()
                .filter(key -> !watched.containsKey(key))
                .toList();
        int keysMax = Limits.KEYS_A_REQUEST_MAX / CONDITIONS_A_KEY;
        if (watched.size() + keys.size() > keysMax) {
            isUnguarded = true;
            throw new CommandException("ERR at most " + keysMax + " keys can be watched");
        }
        TransactionRequest look = TransactionRequest.newBuilder()
                .addAllSteps(Steps.each(StepKind.GET, keys, false))
                .build();
        return () -> session.port()
                .forwarder()
                .transact(look, session.port().timeoutMillis())
                .thenApply(result -> {
                    if (result instanceof Result.Failed failed) {
                        isUnguarded = true;
                        throw CommandException.ofRead(failed);
                    }
                    for (int i = 0; i < keys.size(); i++) {
                        watched.put(
                                keys.get(i), ((Result.Judged) result).reply().getSteps(i));
                        watchedBytes += keys.get(i).size();
                    }
                    return Reply.OK;
                });
    }

    private Reply unwatch() {
        watched.clear();
        watchedBytes = 0;
        isUnguarded = false;
        return Reply.OK;
    }

    void reset() {
        unwatch();
        queued.clear();
        queuedBytes = 0;
        isOpen = false;
        hasRefused = false;
    }
}
