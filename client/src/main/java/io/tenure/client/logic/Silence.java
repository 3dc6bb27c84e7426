package io.tenure.client.logic;

import io.tenure.client.logic.ConnectionState.Handshake;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.List;

/**
 * Handles nodes that do not reply. The node may be down or slow, or the connection may be dead. Pending requests are
 * retried on other nodes, and a late reply is still accepted.
 */
record Silence(Dialing dialing, Operations operations, Outbox outbox) {

    /** An idle connection carries a status request this often, so that firewalls keep it. */
    private static final long KEEPALIVE_NANOS = 30_000_000_000L;
    /** After this long without traffic, a firewall may have dropped the connection. Common firewalls take minutes. */
    private static final long IDLE_NANOS_MIN = 5_000_000_000L;

    /**
     * Returns when to send a keepalive. With a transaction in flight, that is halfway to the connection's timeout,
     * because closing the connection would lose the result.
     */
    private long keepaliveAtNanos(Node node) {
        if (node.connection().questionId != 0) {
            return RequestLogic.NEVER;
        }
        // A firewall drops all connections at once, so their timeouts must not run one after another.
        long searchedSinceNanos = dialing.need().leaderSinceNanos();
        if (dialing.need().isLeaderAwaited()
                && node.silentSinceNanos() == RequestLogic.NEVER
                && !hasHeardSince(searchedSinceNanos)) {
            return searchedSinceNanos
                    + Connection.SILENCE_NANOS_MIN
                    + dialing.pacing().crowd.connectionGraceNanos();
        }
        long atNanos = node.connection().writes.hasTransactions()
                ? node.connection().overdueAtNanos - Connection.OVERDUE_ATTEMPTS * dialing.attemptTimeoutNanos() / 2
                : node.connection().lastBytesNanos + KEEPALIVE_NANOS;
        return node.silentSinceNanos() == RequestLogic.NEVER ? Math.min(atNanos, leaderDoubtedAtNanos()) : atNanos;
    }

    /**
     * The grace after a failover delays a crowd's search, but must not also delay the test of its other connections.
     */
    private long leaderDoubtedAtNanos() {
        Crowd crowd = dialing.pacing().crowd;
        Node leader = dialing.known().leader.connected();
        long sinceNanos =
                leader != null && crowd.testsConnectionsEarly() ? leader.silentSinceNanos() : RequestLogic.NEVER;
        return sinceNanos == RequestLogic.NEVER || hasHeardSince(sinceNanos + 1)
                ? RequestLogic.NEVER
                : sinceNanos + dialing.attemptTimeoutNanos() + crowd.connectionGraceNanos();
    }

    private boolean hasHeardSince(long nanos) {
        for (Node node : dialing.known().all()) {
            if (node.state instanceof Connection open && open.lastBytesNanos >= nanos) {
                return true;
            }
        }
        return false;
    }

    /** Retries a silent node's requests on other nodes. Its host may be down, which TCP does not report. */
    private void onSilent(long now, Node node) {
        node.connection().silentAtNanos = RequestLogic.NEVER;
        List<Attempt> unanswered = node.unanswered();
        boolean isSuspect = false;
        for (Attempt attempt : unanswered) {
            Operation operation = attempt.operation();
            if (attempt.isCurrent() && !operation.hasNoAttemptTimeout() && operation.kind != OperationCase.WATCH) {
                if (!isSuspect) {
                    dialing.search().timedOut(now, node, true);
                    isSuspect = true;
                }
                String cause = node.name() + " sent nothing for " + Outcomes.millis(now - attempt.sentAtNanos());
                operation.recordCause(node.id, operation.lastTerm, cause);
                operation.tried(node);
                operations.retrySoon(now, operation);
            }
        }
    }

    /**
     * Whether the connection has been unused for so long that a late response is a reason to replace it. A cluster has
     * few forwarders, but may have thousands of SDK clients, whose handshakes would overload a node that is merely
     * slow. So their connections count only if they have missed a keepalive, as in a process that was frozen.
     */
    boolean isIdle(long now, Node node) {
        long idleNanosMin = IDLE_NANOS_MIN + (dialing.pacing().isSdk() ? KEEPALIVE_NANOS : 0);
        return node.isConnected() && now - node.connection().lastBytesNanos >= idleNanosMin;
    }

    /**
     * Has idle connections replaced after the first request on one of them got no reply, because a firewall may have
     * silently dropped them all. A connection is kept if the outcome of a transaction, transfer, script or published
     * message could be lost with it, or if its writes may still be on their way.
     */
    private void onIdleConnectionSilent(long now, Node node) {
        node.connection().replaceAtNanos = RequestLogic.NEVER;
        if (node.connection().writes.bytes() > Operation.SMALL_BYTES_MAX) {
            return;
        }
        dialing.search().timedOut(now, node, true);
        for (Node each : dialing.known().all()) {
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
                each.connection().isDropped = true;
            }
        }
    }

    /** Runs the due timers of all nodes. */
    void runTimers(long now) {
        for (int i = 0; i < dialing.known().all().size(); i++) {
            Node node = dialing.known().all().get(i);
            if (node.state instanceof Connection open && !open.isDropped && open.silentAtNanos <= now) {
                onSilent(now, node);
            }
            if (node.state instanceof Connection open && !open.isDropped && open.replaceAtNanos <= now) {
                onIdleConnectionSilent(now, node);
            }
            if (node.state instanceof Connection open && !open.isOverdue && open.overdueAtNanos <= now) {
                dialing.search().timedOut(now, node, true);
                open.isOverdue = true;
            }
            if (node.state instanceof Connection open && open.isOverdue && !open.isAvoided) {
                open.isAvoided = dialing.canWaitFor(now, node);
            }
            if (node.state instanceof Handshake handshake && handshake.overdueAtNanos <= now) {
                dialing.search().timedOut(now, node, true);
                handshake.timeouts++;
                handshake.overdueAtNanos = now + dialing.attemptTimeoutNanos();
                node.lastError = node.name() + ": no response within "
                        + Outcomes.millis(handshake.timeouts * dialing.attemptTimeoutNanos());
            }
            if (node.state instanceof Connection open) {
                open.writes.expire(now);
            }
        }
    }

    /** Call it at the end of a turn, whose requests may have made a keepalive due. */
    void sendKeepalives(long now) {
        for (int i = 0; i < dialing.known().all().size(); i++) {
            if (dialing.known().all().get(i).state instanceof Connection open && keepaliveAtNanos(open.node) <= now) {
                outbox.askForStatus(now, open);
            }
        }
    }

    /** When {@link #runTimers} or {@link #sendKeepalives} is due for this node. */
    long dueAtNanos(Node node) {
        return node.state instanceof Connection open
                ? Math.min(open.dueAtNanos(), Math.min(keepaliveAtNanos(node), open.writes.expiresAtNanos()))
                : node.state.dueAtNanos();
    }
}
