package io.tenure.api.redis.command;

import io.tenure.api.redis.resp.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** What a command comes to. */
public sealed interface Task permits Plan, Task.Job, Task.Unfinished {
    /** The memory that it uses in addition to its request. */
    default long heldBytes() {
        return 0;
    }

    /** Takes too long to plan in one step. */
    non-sealed interface Unfinished extends Task {
        /** Does a short step, and returns itself or the finished task. */
        Task planMore();
    }

    /** Runs alone, once all before it on its connection is answered. Ends with a {@code CommandException} if it fails. */
    @FunctionalInterface
    non-sealed interface Job extends Task {
        CompletableFuture<Reply> run();
    }

    /** For what needs no data, but changes how later commands are answered, or tells of earlier ones. */
    static Job inTurn(Supplier<Reply> reply) {
        return () -> CompletableFuture.completedFuture(reply.get());
    }
}
