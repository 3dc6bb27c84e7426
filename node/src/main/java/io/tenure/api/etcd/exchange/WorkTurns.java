package io.tenure.api.etcd.exchange;

import io.tenure.api.etcd.state.LocalNode;
import io.tenure.stage.TurnBudget;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Shares the port's loop between the calls that read keys. A budget for each call is not enough, because thousands can
 * be ready at once, and renewals would wait for them all. So they get about one budget together in each pass.
 * Connections take turns, and so do the calls of one connection.
 */
public final class WorkTurns {
    /** A call that has work to do. It must not throw. */
    interface Worker {
        void takeTurn(TurnBudget budget);
    }

    private final LocalNode node;

    /** The workers by the address of their connection. No set is empty. */
    private final Map<String, Set<Worker>> waiting = new LinkedHashMap<>();

    /** It counts since the last pass that this class has asked for, which is rare while there is little work. */
    private final TurnBudget budget;

    private boolean isPassDue;

    public WorkTurns(LocalNode node) {
        this.node = node;
        budget = new TurnBudget(node::nanoTime);
    }

    /** Gives the worker a turn now if there is time left and nobody waits, and otherwise later. */
    void run(String connection, Worker worker) {
        if (budget.isSpent() || !waiting.isEmpty()) {
            runLater(connection, worker);
        } else {
            worker.takeTurn(budget);
        }
    }

    void runLater(String connection, Worker worker) {
        waiting.computeIfAbsent(connection, _ -> new LinkedHashSet<>()).add(worker);
        askForPass();
    }

    void forget(String connection, Worker worker) {
        waiting.computeIfPresent(connection, (_, workers) -> {
            workers.remove(worker);
            return workers.isEmpty() ? null : workers;
        });
    }

    private void askForPass() {
        if (!isPassDue && !waiting.isEmpty()) {
            isPassDue = true;
            node.schedule(0, this::pass);
        }
    }

    private void pass() {
        budget.beginTurn();
        try {
            while (!waiting.isEmpty() && !budget.isSpent()) {
                takeNext().takeTurn(budget);
            }
        } finally {
            isPassDue = false;
            askForPass();
        }
    }

    private Worker takeNext() {
        String connection = waiting.keySet().iterator().next();
        Set<Worker> workers = waiting.remove(connection);
        Worker next = workers.iterator().next();
        workers.remove(next);
        if (!workers.isEmpty()) {
            waiting.put(connection, workers);
        }
        return next;
    }
}
