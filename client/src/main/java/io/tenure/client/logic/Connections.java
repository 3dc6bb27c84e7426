package io.tenure.client.logic;

import io.tenure.client.logic.ConnectionState.Closed;
import io.tenure.client.logic.ConnectionState.Handshake;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.List;

/** Opens and closes connections as {@link Dialing} decides, and retries the requests that are lost with one. */
final class Connections {
    private final Dialing dialing;
    private final KnownNodes known;
    private final Pacing pacing;
    private final Operations operations;
    private final Outbox outbox;
    private int lastNumber;

    Connections(Dialing dialing, Operations operations, Outbox outbox) {
        this.dialing = dialing;
        known = dialing.known();
        pacing = dialing.pacing();
        this.operations = operations;
        this.outbox = outbox;
    }

    /** Closes the connections that are due. Call it before requests are sent, because it may queue some again. */
    void closeDue(long now, Dialing.Demand demand) {
        for (int i = 0; i < known.all().size(); i++) {
            Node node = known.all().get(i);
            Dialing.Decision next = dialing.decide(now, node, demand);
            if (next.atNanos() <= now) {
                switch (next.step()) {
                    case GIVE_UP -> close(now, node, noResponse(now, node));
                    case REPLACE -> replace(now, node);
                    case RELEASE -> release(now, node);
                    case DIAL -> {}
                }
            }
        }
    }

    /** Dials the nodes that are due, and returns when the next decision is due. */
    long dialDue(long now, Dialing.Demand demand) {
        long dueAtNanos = RequestLogic.NEVER;
        // A crowd dials one node at a time, which must not always be the same.
        int first = pacing.isCrowded() ? lastNumber : 0;
        for (int i = 0; i < known.all().size(); i++) {
            Node node = known.all().get(Math.floorMod(first + i, known.all().size()));
            Dialing.Decision next = dialing.decide(now, node, demand);
            if (next.step() == Dialing.Step.DIAL && next.atNanos() <= now) {
                dial(now, node);
            } else {
                dueAtNanos = Math.min(dueAtNanos, Math.max(now + 1, next.atNanos()));
            }
        }
        return dueAtNanos;
    }

    private void dial(long now, Node node) {
        node.state = new Handshake(++lastNumber, now, dialing.attemptTimeoutNanos() + pacing.graceNanos());
        outbox.add(new Action.Connect(lastNumber, node.position, node.address, null));
    }

    private String noResponse(long now, Node node) {
        long waitedNanos = node.state instanceof Handshake handshake
                ? handshake.timeouts * dialing.attemptTimeoutNanos()
                : now - node.connection().overdueAtNanos + Connection.OVERDUE_ATTEMPTS * dialing.attemptTimeoutNanos();
        return "no response within " + Outcomes.millis(waitedNanos);
    }

    private void replace(long now, Node node) {
        boolean wasIdle = node.state instanceof Connection open && open.isDropped;
        node.lastError = wasIdle ? null : node.name() + ": " + noResponse(now, node);
        outbox.add(new Action.Close(node.state.number()));
        for (Operation lost : disconnect(node, Closed.WITHOUT_BACKOFF)) {
            if (lost.kind == OperationCase.STATUS) {
                node.waiting.add(lost);
            } else {
                operations.retrySoon(now, lost);
            }
        }
        dial(now, node);
    }

    private void release(long now, Node node) {
        if (node.isRetired) {
            close(now, node, "it is no longer a member of the cluster");
        } else {
            outbox.add(new Action.Close(node.state.number()));
            disconnect(node, Closed.WITHOUT_BACKOFF).forEach(lost -> operations.retrySoon(now, lost));
        }
    }

    /** Closes a connection as failed. */
    void close(long now, Node node, String reason) {
        outbox.add(new Action.Close(node.state.number()));
        onDisconnected(now, node, reason);
    }

    /** The connection is gone; what was sent on it may have arrived, and will not be answered. */
    void onDisconnected(long now, Node node, String reason) {
        node.denial = null;
        onFailed(now, node, reason);
    }

    /** The client and the node do not accept each other's credentials. */
    void onDenied(long now, Node node, String reason) {
        node.denied(now, reason);
        // The credentials may have been replaced since the handshake began, so later calls get a new handshake.
        List<Operation> later = node.waiting.stream()
                .filter(operation -> operation.startedAtNanos > node.deniedAtNanos && !operation.isProbe())
                .toList();
        later.forEach(node.waiting::remove);
        for (Operation operation : List.copyOf(node.waiting)) {
            operation.recordCause(node.id, operation.lastTerm, reason);
            operations.deny(operation, reason);
        }
        onFailed(now, node, reason);
        node.waiting.addAll(later);
    }

    private void onFailed(long now, Node node, String reason) {
        if (node.isConnected() && !node.isRetired) {
            dialing.refresh().onConnectionLost(now);
        }
        if (pacing.isCrowded() && node.isInAcceptedHandshake() && node.id == known.leader.lastId()) {
            dialing.search().resume();
        }
        node.hasFailedToConnect = node.state instanceof Handshake;
        node.lastError = node.name() + ": " + reason;
        node.failures++;
        if (known.areAllDown()) {
            pacing.onOutage(now);
        }
        dialing.search().failed(node);
        for (Operation lost : disconnect(node, backoff(now, node))) {
            lost.recordCause(node.id, lost.lastTerm, lost.kind == OperationCase.STATUS ? reason : node.lastError);
            lost.tried(node);
            operations.retrySoon(now, lost);
        }
        for (Operation operation : List.copyOf(node.waiting)) {
            operation.recordCause(node.id, operation.lastTerm, reason);
            operations.giveUp(now, operation);
        }
        operations.endDeniedOperations(now);
    }

    private Closed backoff(long now, Node node) {
        // The SDK is in no hurry to dial a dead node while another member can name the next leader.
        boolean canWait = pacing.isSdk()
                && node.hasFailedToConnect
                && node.denial == null
                && known.leader.term() >= 0
                && known.all().stream().anyMatch(other -> other.isConnected() && !other.isRetired);
        // The wait for a host that never responded is part of the backoff.
        long sinceNanos =
                node.state instanceof Handshake handshake && !handshake.isReached ? handshake.sinceNanos : now;
        long retryAtNanos = Math.max(now, sinceNanos + pacing.redialNanos(canWait ? Integer.MAX_VALUE : node.failures));
        return new Closed(
                retryAtNanos,
                pacing.isSdk() ? pacing.spareNanos(dialing.refresh().intervalNanos(now)) : 0);
    }

    /** Returns the operations that were waiting for a response on the connection. */
    private List<Operation> disconnect(Node node, Closed closed) {
        List<Attempt> lost = node.unanswered();
        node.state = closed;
        known.onDisconnected(node);
        lost.forEach(attempt -> attempt.operation().attempts.remove(attempt));
        return lost.stream().filter(Attempt::isCurrent).map(Attempt::operation).toList();
    }
}
