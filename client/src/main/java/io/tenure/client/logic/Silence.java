package io.tenure.client.logic;

import io.tenure.client.logic.ConnectionState.Handshake;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Handles nodes that do not reply. The node may be down or slow, the connection may be dead, or the client itself may
 * have been paused. Pending requests are retried on other nodes, and a late reply is still accepted.
 */
final class Silence {
    /** How many attempt timeouts a handshake may take if {@link #isWorthWaitingFor} returns true. */
    private static final int HANDSHAKE_ATTEMPTS_MAX = 5;

    /** A node cannot respond before a request has arrived, so unanswered writes extend the timeout at this rate. */
    private static final int UPLOAD_BYTES_PER_SECOND = 64 << 10;

    private static final int UPLOAD_SECONDS_MAX = 30;

    /** A node that sends keepalives during an upload is never silent for this long, unless the connection is dead. */
    private static final long KEEPALIVES_MISSED_NANOS = 3_000_000_000L;
    /** An idle connection carries a status request this often, so that firewalls keep it. */
    private static final long KEEPALIVE_NANOS = 30_000_000_000L;
    /** After this long without traffic, a firewall may have dropped the connection. Common firewalls take minutes. */
    private static final long IDLE_NANOS_MIN = 5_000_000_000L;

    private final Delivery delivery;
    private final LeaderSearch search;
    private final long attemptTimeoutNanos;

    Silence(Delivery delivery, LeaderSearch search, long attemptTimeoutNanos) {
        this.delivery = delivery;
        this.search = search;
        this.attemptTimeoutNanos = attemptTimeoutNanos;
    }

    /**
     * Returns when to send a keepalive. With a transaction in flight, that is halfway to the connection's timeout,
     * because closing the connection would lose the result.
     */
    private long keepaliveAtNanos(Node node) {
        if (!node.isConnected() || node.connection().questionId != 0) {
            return Node.NEVER;
        }
        return node.connection().writes.hasTransactions()
                ? node.connection().overdueAtNanos - Connection.OVERDUE_ATTEMPTS * attemptTimeoutNanos / 2
                : node.connection().lastBytesNanos + KEEPALIVE_NANOS;
    }

    /**
     * Returns until when a silent connection stays open. Writes may still be on their way, and the outcome of a running
     * script would be lost with the connection.
     */
    private long keptUntilNanos(long now, Node node) {
        long uploadSeconds = Math.min(node.connection().writes.bytes() / UPLOAD_BYTES_PER_SECOND, UPLOAD_SECONDS_MAX);
        long uploadNanos = TimeUnit.SECONDS.toNanos(uploadSeconds);
        if (node.hello.getSendsKeepalives()) {
            uploadNanos =
                    Math.min(uploadNanos, KEEPALIVES_MISSED_NANOS - Connection.OVERDUE_ATTEMPTS * attemptTimeoutNanos);
        }
        return Math.max(now + uploadNanos, node.connection().lastScriptDeadlineNanos());
    }

    /** Retries a silent node's requests on other nodes. Its host may be down, which TCP does not report. */
    private void onSilent(long now, Node node) {
        node.connection().silentAtNanos = Node.NEVER;
        List<Attempt> unanswered = node.unanswered();
        boolean isSuspect = false;
        for (Attempt attempt : unanswered) {
            Operation operation = attempt.operation();
            if (attempt.isCurrent() && !operation.hasNoAttemptTimeout() && operation.kind != OperationCase.WATCH) {
                if (!isSuspect) {
                    search.timedOut(now, node, true);
                    isSuspect = true;
                }
                String cause = node.name() + " sent nothing for " + Outcomes.millis(now - attempt.sentAtNanos());
                operation.recordCause(node.id, operation.lastTerm, cause);
                operation.tried(node);
                delivery.retrySoon(now, operation);
            }
        }
    }

    /**
     * Whether the connection has been unused for so long that a late response is a reason to replace it. A cluster has
     * few forwarders, but may have thousands of SDK clients, whose handshakes would overload a node that is merely
     * slow. So their connections count only if they have missed a keepalive, as in a process that was frozen.
     */
    boolean isIdle(long now, Node node) {
        long idleNanosMin = IDLE_NANOS_MIN + (delivery.refresh.isStarted() ? KEEPALIVE_NANOS : 0);
        return node.isConnected() && now - node.connection().lastBytesNanos >= idleNanosMin;
    }

    /**
     * Replaces idle connections after the first request on one of them got no reply, because a firewall may have
     * silently dropped them all. A connection is kept if the outcome of a transaction, transfer, script or published
     * message could be lost with it, or if its writes may still be on their way.
     */
    private void onIdleConnectionSilent(long now, Node node) {
        node.connection().replaceAtNanos = Node.NEVER;
        if (node.connection().writes.bytes() > Operation.SMALL_BYTES_MAX) {
            return;
        }
        search.timedOut(now, node, true);
        for (Node each : search.nodes()) {
            if (!each.isConnected()) {
                continue;
            }
            boolean isMoving =
                    each.unanswered().stream().anyMatch(attempt -> attempt.operation().kind == OperationCase.TRANSFER);
            boolean isWriting = each.connection().writes.hasTransactions()
                    || each.connection().writes.bytes() > Operation.SMALL_BYTES_MAX;
            if (isIdle(now, each)
                    && !isMoving
                    && !isWriting
                    && each.connection().lastScriptDeadlineNanos() <= now) {
                delivery.renew(now, each, null);
            }
        }
    }

    /** Runs the due timers of all nodes. */
    void runTimers(long now) {
        for (int i = 0; i < search.nodes().size(); i++) {
            Node node = search.nodes().get(i);
            if (node.state instanceof Connection open && open.silentAtNanos <= now) {
                onSilent(now, node);
            }
            if (node.state instanceof Connection open && open.replaceAtNanos <= now) {
                onIdleConnectionSilent(now, node);
            }
            if (node.state instanceof Connection open && open.overdueAtNanos <= now) {
                overdue(now, open);
            }
            if (node.state instanceof Handshake handshake && handshake.overdueAtNanos <= now) {
                overdue(now, node, handshake);
            }
            if (node.state instanceof Connection open) {
                if (keepaliveAtNanos(node) <= now) {
                    delivery.outbox.askForStatus(now, open);
                }
                open.writes.expire(now);
            }
        }
    }

    /** When {@link #runTimers} is due for this node. */
    long dueAtNanos(Node node) {
        return node.state instanceof Connection open
                ? Math.min(open.dueAtNanos(), Math.min(keepaliveAtNanos(node), open.writes.expiresAtNanos()))
                : node.state.dueAtNanos();
    }

    private void overdue(long now, Node node, Handshake handshake) {
        search.timedOut(now, node, true);
        long waitedNanos = handshake.attempts * attemptTimeoutNanos;
        if (handshake.attempts < HANDSHAKE_ATTEMPTS_MAX
                && (node.hasUserStatusRequest() || handshake.isReached || node.failures > 0)) {
            node.lastError = node.name() + ": no response within " + Outcomes.millis(waitedNanos);
            handshake.attempts++;
            handshake.overdueAtNanos = now + attemptTimeoutNanos;
        } else {
            giveUp(now, node, waitedNanos);
        }
    }

    private void overdue(long now, Connection open) {
        search.timedOut(now, open.node, true);
        long keptUntilNanos = keptUntilNanos(now, open.node);
        if (open.extendedNanos == 0 && keptUntilNanos > now) {
            open.extendedNanos = keptUntilNanos - now;
            open.overdueAtNanos = keptUntilNanos;
        } else {
            giveUp(now, open.node, Connection.OVERDUE_ATTEMPTS * attemptTimeoutNanos + open.extendedNanos);
        }
    }

    private void giveUp(long now, Node node, long waitedNanos) {
        String reason = "no response within " + Outcomes.millis(waitedNanos);
        if (node.hasUserStatusRequest()) {
            delivery.renew(now, node, node.name() + ": " + reason);
        } else {
            delivery.closeConnection(now, node, reason);
        }
    }
}
