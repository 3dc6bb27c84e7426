package io.tenure.api.redis.command;

import io.tenure.api.redis.resp.Reply;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The work that a command requires: a {@link Plan}, a job, or more planning. */
public sealed interface Task permits Plan, Task.Job, Task.Unfinished {
    /** The memory that this task uses in addition to its request. */
    default long heldBytes() {
        return 0;
    }

    /** A task that takes too long to plan in one step. */
    non-sealed interface Unfinished extends Task {
        /** Does a short step, and returns itself or the finished task. */
        Task planMore();
    }

    /** Runs alone, after all earlier commands have their replies. It fails with a {@code CommandException}. */
    @FunctionalInterface
    non-sealed interface Job extends Task {
        CompletableFuture<Reply> run();
    }

    /**
     * Returns a job for a command that reads no keys, but must run in order because it depends on earlier commands or
     * affects later ones.
     */
    static Job inTurn(Supplier<Reply> reply) {
        return () -> CompletableFuture.completedFuture(reply.get());
    }
}
