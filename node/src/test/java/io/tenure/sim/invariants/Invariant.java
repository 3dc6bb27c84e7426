package io.tenure.sim.invariants;

import io.tenure.raft.Message;
import io.tenure.sim.world.SimNode;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * A property that must hold throughout every run. An invariant is notified of each event, can inspect all nodes, and
 * throws a {@link Violation} if it fails. Mutants refer to invariants by their class names.
 */
abstract class Invariant {
    /** Called when a process has recovered, before its first turn. */
    void onStart(SimNode node) {}

    void onDeath(SimNode node) {}

    /**
     * Called after each turn of a node's Raft agent.
     *
     * @param firstChanged the first log index that changed, or {@code lastIndex + 1} if none did
     */
    void onTurn(SimNode node, long firstChanged) {}

    /** Called during a turn, at the moment when the node queues a message. */
    void onLeaving(SimNode from, Message message) {}

    /** Called for each message that a turn has sent, after {@link #onTurn}. */
    void onSend(SimNode from, int to, Message message) {}

    /** Called when a message arrives. The node processes it in its next turn. */
    void onArrival(int from, SimNode to, Message message) {}

    /** Called at the end of the run, after the cluster has recovered. */
    void atEnd() {}

    final String name() {
        return getClass().getSimpleName();
    }

    final Violation broken(String what) {
        return new Violation(name(), what);
    }

    /**
     * Throws a violation unless the condition holds. Each {@code {}} in the text is replaced by an argument, which may
     * be a supplier.
     */
    final void require(boolean holds, String text, Object... arguments) {
        if (holds) {
            return;
        }
        StringBuilder what = new StringBuilder();
        int from = 0;
        for (Object argument : arguments) {
            int at = text.indexOf("{}", from);
            what.append(text, from, at).append(argument instanceof Supplier<?> lazily ? lazily.get() : argument);
            from = at + 2;
        }
        throw broken(what.append(text.substring(from)).toString());
    }

    /** Wraps an argument of {@link #require} so that it is computed only on failure. */
    static Supplier<String> lazily(Supplier<String> lazily) {
        return lazily;
    }

    /** Formats a duration in milliseconds. */
    static String millis(double nanos) {
        return String.format(Locale.ROOT, "%.3f ms", nanos / 1e6);
    }
}
