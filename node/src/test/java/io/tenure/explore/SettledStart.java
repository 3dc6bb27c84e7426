package io.tenure.explore;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * Brings three nodes that have just booted to where a healthy cluster spends its time: one node leads, all know that
 * its first entry is committed, a holder has its read lease, and no message is in flight. A scope that begins there
 * leaves out the many orders of the first election, and so can afford more of what follows.
 */
final class SettledStart {

    /** This lets the leader announce its commit, in the message that also grants the first read lease. */
    private static final long PAUSE_MILLIS = 10;

    private final LocalStates locals;
    private final int[] states;
    private final ArrayDeque<Integer> messages = new ArrayDeque<>();
    private History history = History.BEGIN;

    /** {@code states} has the state of each node. {@link #settle} changes it. */
    SettledStart(LocalStates locals, int[] states) {
        this.locals = locals;
        this.states = states;
    }

    /**
     * Runs the nodes until the cluster is stable, and returns the resulting history. These steps do not count against
     * the bounds of the exploration.
     */
    History settle(int leader) {
        take(leader, locals.idOf(new Event.Timeout()));
        deliverAll();
        for (int node = 0; node < Scope.NODES; node++) {
            take(node, locals.idOf(new Event.Pass(PAUSE_MILLIS)));
        }
        take(leader, locals.idOf(new Event.Beat()));
        deliverAll();
        return history;
    }

    private void deliverAll() {
        while (!messages.isEmpty()) {
            int message = messages.remove();
            take(locals.receiver(message), message);
        }
    }

    /** Applies an event to a node, and then completes the node's internal steps and disk writes. */
    private void take(int node, int event) {
        Facts before = locals.facts(states[node]);
        LocalStates.Outcome outcome = locals.outcome(states[node], event);
        if (outcome.violation != null) {
            throw outcome.violation;
        }
        states[node] = outcome.state;
        for (int message : outcome.sent) {
            messages.add(message);
        }
        Facts[] all = Arrays.stream(states).mapToObj(locals::facts).toArray(Facts[]::new);
        history = history.after(before, outcome, all, node);
        Event next = nextOwnEvent(all[node]);
        if (next != null) {
            take(node, locals.idOf(next));
        }
    }

    private static Event nextOwnEvent(Facts node) {
        return switch (node.phase) {
            case TO_PUBLISH -> Event.Step.PUBLISH;
            case TO_HAND_OVER -> Event.Step.HAND_OVER;
            case IDLE -> node.writes > 0 ? new Event.DiskDone() : node.apply;
        };
    }
}
