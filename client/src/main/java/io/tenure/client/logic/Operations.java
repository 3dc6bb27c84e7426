package io.tenure.client.logic;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.Operation.State;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.ReadMode;

/** The operations that have not ended: their queues and timers, their retries, and their results. */
final class Operations {
    final SessionNumbers numbers = new SessionNumbers();

    final Timers timers = new Timers();

    /** Operations that wait for a leader and are not limited by a send window, oldest first. */
    final OperationQueue ready = new OperationQueue();

    /** Reads that any node may answer. */
    final OperationQueue readyForAnyNode = new OperationQueue();

    final WriteQueues writes = new WriteQueues();

    final ClientPauses pauses;

    /** The pending request to open a session, or null. */
    Operation opening;

    private long lastOperation;

    private int failureCount;

    long lastTurnNanos = Long.MIN_VALUE;

    private final KnownNodes known;
    private final ClusterChoice choice;
    private final Pacing pacing;
    private final Outbox outbox;
    private final ConnectionDenials denials;

    Operations(KnownNodes known, ClusterChoice choice, Pacing pacing, Outbox outbox, long attemptTimeoutNanos) {
        this.known = known;
        this.choice = choice;
        this.pacing = pacing;
        this.outbox = outbox;
        pauses = new ClientPauses(known.all(), attemptTimeoutNanos);
        denials = new ConnectionDenials(known);
    }

    Operation create(
            OperationCase kind, ByteString key, ByteString value, ReadMode mode, long now, long deadlineNanos) {
        return new Operation(++lastOperation, kind, key, value, mode, now, deadlineNanos);
    }

    Operation create(OperationCase kind, long now, long deadlineNanos) {
        return create(kind, ByteString.EMPTY, ByteString.EMPTY, ReadMode.LEASE, now, deadlineNanos);
    }

    /** Queues a write that needs a request ID first. */
    void submitUnnumbered(Operation operation) {
        operation.current = null;
        timers.set(operation, operation.deadlineNanos);
        operation.state = State.UNNUMBERED;
        operation.writeId = null;
        writes.add(operation);
    }

    /** Queues the operation, to be sent as soon as a suitable node is connected. */
    void submit(Operation operation) {
        operation.current = null;
        operation.state = State.READY;
        timers.set(operation, operation.deadlineNanos);
        if (operation.isPaced()) {
            writes.add(operation);
        } else {
            (operation.isLocal() ? readyForAnyNode : ready).add(operation);
        }
    }

    /** Retries a failed attempt without delay, unless the operation must not be repeated. */
    void retrySoon(long now, Operation operation) {
        onLate(operation);
        if (operation.mustNotRetry()) {
            giveUp(now, operation);
        } else {
            submit(operation);
        }
    }

    /** Retries a refused attempt after a backoff, unless the operation must not be repeated. */
    void retryLater(long now, Operation operation) {
        if (operation.kind == OperationCase.STATUS || (operation.isUnrepeatable && operation.mustNotRetry())) {
            giveUp(now, operation);
            return;
        }
        operation.refusals++;
        submitAt(now + pacing.retryNanos(operation.refusals), operation);
    }

    /** Like {@link #submit}, but not before the given time. */
    void submitAt(long atNanos, Operation operation) {
        operation.current = null;
        operation.state = State.DELAYED;
        timers.set(operation, Math.min(operation.deadlineNanos, atNanos));
    }

    void giveUp(long now, Operation operation) {
        giveUp(
                now,
                operation,
                "gave up after " + Outcomes.millis(now - operation.startedAtNanos) + pauses.pauseSuffix(operation));
    }

    void giveUp(long now, Operation operation, String because) {
        if (operation.lastCause == null && operation.state == State.UNNUMBERED && opening != null) {
            operation.recordCause(opening.lastNode, opening.lastTerm, opening.lastCause);
            operation.isLeaderMissing = opening.isLeaderMissing;
        } else if (operation.isWrite || operation.isUnrepeatable) {
            Outcomes.explainWait(now, operation, known.leader.connected(), numbers.hasSession());
        }
        Outcomes.addDenials(operation, denials);
        end(operation, Outcomes.gaveUp(operation, because, choice, known));
    }

    private boolean isOwn(Operation operation) {
        return operation == opening || operation.isProbe() || operation.isInternal || operation.indexCheck != 0;
    }

    /**
     * Ends an operation for lack of permission. If it is the request for a session, the writes that wait for it end
     * too.
     */
    void deny(Operation operation, String reason) {
        if (operation == opening) {
            for (Operation write : writes.unnumbered()) {
                write.recordCause(operation.lastNode, operation.lastTerm, reason);
                deny(write, reason);
            }
        }
        end(operation, Outcomes.denied(operation, reason));
    }

    void endDeniedOperations(long now) {
        long startNanosMax = denials.deniesStartsUpToNanos(now);
        if (startNanosMax == Long.MIN_VALUE) {
            return;
        }
        String reason = "cannot connect to " + denials.explain();
        for (Operation operation : timers.all()) {
            // A request for a node's status ends with that node's connection.
            if (operation.startedAtNanos <= startNanosMax
                    && !isOwn(operation)
                    && operation.kind != OperationCase.STATUS) {
                deny(operation, reason);
            }
        }
    }

    /** Forgets the operation, and reports its result unless that is null or no caller waits for it. */
    void end(Operation operation, Result result) {
        operation.state = State.ENDED;
        timers.remove(operation);
        OperationQueue.remove(operation);
        numbers.ended(operation);
        for (Attempt attempt : operation.attempts) {
            attempt.connection().forget(lastTurnNanos, attempt);
        }
        if (operation.kind == OperationCase.STATUS) {
            for (Node node : known.all()) {
                node.waiting.remove(operation);
            }
        }
        if (result != null && !isOwn(operation)) {
            complete(operation, result);
        }
        if (operation == opening) {
            opening = null;
        }
    }

    /** Reports a result. Use {@link #end} instead if the operation was submitted. */
    void complete(Operation operation, Result result) {
        if (result instanceof Result.Failed failed
                && failed.failure() != Result.Failure.INVALID
                && operation.isReadOrWrite()) {
            failureCount++;
        }
        outbox.add(new Action.Complete(operation.id, result));
    }

    int takeFailureCount() {
        int taken = failureCount;
        failureCount = 0;
        return taken;
    }

    void onLate(Operation operation) {
        if (operation.isRead()) {
            known.leader.servesReads = false;
        }
    }

    boolean isSessionWanted() {
        return !numbers.hasSession() && writes.hasUnnumbered();
    }

    void prepareSession(long now) {
        if (opening == null && isSessionWanted()) {
            opening = create(OperationCase.OPEN_SESSION, now, RequestLogic.NEVER);
            if (numbers.losses() > 1) {
                opening.refusals = numbers.losses();
                retryLater(now, opening);
            } else {
                submit(opening);
            }
        } else if (opening != null && opening.state == State.READY && !isSessionWanted()) {
            end(opening, null);
        }
    }
}
