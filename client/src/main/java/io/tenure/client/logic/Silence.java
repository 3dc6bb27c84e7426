package io.tenure.client.logic;

import io.tenure.client.logic.Operation.State;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Handles nodes that do not reply. The node may be down or slow, the connection may be dead, or the client itself may
 * have been paused. Pending requests are retried on other nodes, and a late reply is still accepted.
 */
final class Silence {
    /** A connection counts as dead after this many attempt timeouts without any bytes. */
    static final int ATTEMPTS_MAX = 3;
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

    /** A timer that fires this late means that the client was paused. */
    private static final long PAUSE_NANOS_MIN = 200_000_000;
    /** The grace period for reading replies that arrived during a pause. */
    private static final long GRACE_NANOS = 100_000_000;

    private final Delivery delivery;
    private final LeaderSearch search;
    private final long attemptTimeoutNanos;

    /** When the client's last pause ended. */
    private long awokeAtNanos = Long.MIN_VALUE;

    private long pausedNanos;

    Silence(Delivery delivery, LeaderSearch search, long attemptTimeoutNanos) {
        this.delivery = delivery;
        this.search = search;
        this.attemptTimeoutNanos = attemptTimeoutNanos;
    }

    /**
     * Detects that the client was paused, as by SIGSTOP or a suspended host, and postpones the nodes' timers. It does
     * so at most once per attempt timeout, so that a client that is always late still detects dead nodes.
     */
    void detectClientPause(long now, Timers timers) {
        Operation first = timers.first();
        long dueAtNanos = first == null ? Node.NEVER : first.timerNanos;
        for (int i = 0; i < search.nodes().size(); i++) {
            dueAtNanos = Math.min(dueAtNanos, search.nodes().get(i).dueAtNanos());
        }
        if (now - dueAtNanos < PAUSE_NANOS_MIN || now < awokeAtNanos + attemptTimeoutNanos) {
            return;
        }
        awokeAtNanos = now;
        pausedNanos = now - dueAtNanos;
        search.nodes().forEach(node -> node.postponeTimers(pausedNanos + GRACE_NANOS));
    }

    /**
     * Postpones a timeout that fell into a pause of the client, because the reply may be waiting unread. Returns true
     * if postponed.
     */
    boolean extendsAfterPause(long now, Operation operation, Timers timers) {
        if (now != awokeAtNanos || operation.state != State.IN_FLIGHT) {
            return false;
        }
        boolean isOver = operation.deadlineNanos <= now;
        timers.set(
                operation, isOver ? now + GRACE_NANOS : Math.min(operation.deadlineNanos, now + attemptTimeoutNanos));
        return true;
    }

    /** Returns a suffix for the timeout message if the client was paused during the operation. */
    String pauseSuffix(Operation operation) {
        return operation.startedAtNanos < awokeAtNanos
                ? ", during which the client itself was paused for " + Outcomes.millis(pausedNanos)
                : "";
    }

    /** Runs the due timers of all nodes. */
    void runTimers(long now) {
        for (int i = 0; i < search.nodes().size(); i++) {
            Node node = search.nodes().get(i);
            if (node.silentAtNanos <= now) {
                onSilent(now, node);
            }
            if (node.replaceAtNanos <= now) {
                onIdleConnectionSilent(now, node);
            }
            if (node.giveUpAtNanos <= now) {
                overdue(now, node);
            }
            if (keepaliveAtNanos(node) <= now) {
                delivery.askForStatus(now, node);
            }
            node.writes.expire(now);
        }
    }

    /** When {@link #runTimers} is due for this node. */
    long dueAtNanos(Node node) {
        return Math.min(node.dueAtNanos(), Math.min(keepaliveAtNanos(node), node.writes.expiresAtNanos()));
    }

    /**
     * Returns when to send a keepalive. With a transaction in flight, that is halfway to the connection's timeout,
     * because closing the connection would lose the result.
     */
    private long keepaliveAtNanos(Node node) {
        if (node.state != Node.State.CONNECTED || node.questionId != 0) {
            return Node.NEVER;
        }
        return node.writes.hasTransactions()
                ? node.giveUpAtNanos - ATTEMPTS_MAX * attemptTimeoutNanos / 2
                : node.lastBytesNanos + KEEPALIVE_NANOS;
    }

    /** Handles a handshake or connection that has timed out. */
    private void overdue(long now, Node node) {
        search.timedOut(now, node, true);
        boolean isConnecting = node.state == Node.State.CONNECTING;
        if (isConnecting && node.connectingAttempts < HANDSHAKE_ATTEMPTS_MAX && isWorthWaitingFor(node)) {
            node.lastError = node.name() + ": no response within "
                    + Outcomes.millis(node.connectingAttempts * attemptTimeoutNanos);
            node.connectingAttempts++;
            node.giveUpAtNanos = now + attemptTimeoutNanos;
            return;
        }
        long keptUntilNanos = keptUntilNanos(now, node);
        if (node.extendedNanos == 0 && keptUntilNanos > now) {
            node.extendedNanos = keptUntilNanos - now;
            node.giveUpAtNanos = keptUntilNanos;
            return;
        }
        long waitedNanos = isConnecting
                ? node.connectingAttempts * attemptTimeoutNanos
                : ATTEMPTS_MAX * attemptTimeoutNanos + node.extendedNanos;
        String reason = "no response within " + Outcomes.millis(waitedNanos);
        if (node.hasUserStatusRequest()) {
            delivery.renew(now, node, node.name() + ": " + reason);
        } else {
            delivery.closeConnection(now, node, reason);
        }
    }

    /**
     * Returns until when a silent connection stays open. Writes may still be on their way, and the outcome of a running
     * script would be lost with the connection.
     */
    private long keptUntilNanos(long now, Node node) {
        long uploadSeconds = Math.min(node.writes.bytes() / UPLOAD_BYTES_PER_SECOND, UPLOAD_SECONDS_MAX);
        long uploadNanos = TimeUnit.SECONDS.toNanos(uploadSeconds);
        if (node.sendsKeepalives) {
            uploadNanos = Math.min(uploadNanos, KEEPALIVES_MISSED_NANOS - ATTEMPTS_MAX * attemptTimeoutNanos);
        }
        return Math.max(now + uploadNanos, node.lastScriptDeadlineNanos());
    }

    /**
     * Whether to give a handshake more time: the user wants this node's status, or the node may just be slow, because
     * it has accepted the connection or failed before. Starting again would waste its work on the handshake.
     */
    private static boolean isWorthWaitingFor(Node node) {
        return node.hasUserStatusRequest() || node.isReached || node.failures > 0;
    }

    /** Retries a silent node's requests on other nodes. Its host may be down, which TCP does not report. */
    private void onSilent(long now, Node node) {
        node.silentAtNanos = Node.NEVER;
        List<Attempt> unanswered = node.unanswered();
        boolean isSuspect = false;
        for (Attempt attempt : unanswered) {
            Operation operation = attempt.operation();
            if (operation.current == attempt
                    && !operation.hasNoAttemptTimeout()
                    && operation.kind != OperationCase.WATCH) {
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
        return node.state == Node.State.CONNECTED && now - node.lastBytesNanos >= idleNanosMin;
    }

    /**
     * Replaces idle connections after the first request on one of them got no reply, because a firewall may have
     * silently dropped them all. A connection is kept if the outcome of a transaction, transfer, script or published
     * message could be lost with it, or if its writes may still be on their way.
     */
    private void onIdleConnectionSilent(long now, Node node) {
        node.replaceAtNanos = Node.NEVER;
        if (node.writes.bytes() > Operation.SMALL_BYTES_MAX) {
            return;
        }
        search.timedOut(now, node, true);
        for (Node each : search.nodes()) {
            boolean isMoving =
                    each.unanswered().stream().anyMatch(attempt -> attempt.operation().kind == OperationCase.TRANSFER);
            boolean isWriting = each.writes.hasTransactions() || each.writes.bytes() > Operation.SMALL_BYTES_MAX;
            if (isIdle(now, each) && !isMoving && !isWriting && each.lastScriptDeadlineNanos() <= now) {
                delivery.renew(now, each, null);
            }
        }
    }
}
