package io.tenure.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The operations that clients performed. Their order in the list is irrelevant to the check. Not thread-safe. */
public final class History {
    private final List<Operation> operations = new ArrayList<>();

    public static History of(Operation... operations) {
        History history = new History();
        Collections.addAll(history.operations, operations);
        return history;
    }

    /** Adds an operation that has ended. */
    public void add(Operation operation) {
        operations.add(operation);
    }

    /** All operations, in the order in which they were added. */
    public List<Operation> operations() {
        return Collections.unmodifiableList(operations);
    }

    /** Counts the operations with this kind and outcome. */
    public long count(Operation.Kind kind, Operation.Outcome outcome) {
        return operations.stream()
                .filter(operation -> operation.kind() == kind && operation.outcome() == outcome)
                .count();
    }
}
