package io.tenure.stage;

import org.agrona.concurrent.Agent;

/**
 * A single-threaded part of a node, as an Agrona agent. It has no thread of its own: its runner gives it a turn when it
 * is woken, and at {@link #wakeAtNanos} at the latest.
 */
public interface Stage extends Agent {
    /** No turn is needed until the stage is woken. */
    long NEVER = Long.MAX_VALUE;

    /** Prepares for the first turn, on the thread of the turns. */
    @Override
    default void onStart() {}

    /**
     * Takes one turn, which does a bounded amount of the pending work.
     *
     * @return 0 if the stage is idle until it is woken or {@link #wakeAtNanos} comes; otherwise another turn is due
     */
    @Override
    int doWork();

    /** Finishes after the last turn, on the thread of the turns. */
    @Override
    default void onClose() {}

    /** When the next turn is due, on the node's {@link Clock}; asked after each turn, on the same thread. */
    long wakeAtNanos();
}
