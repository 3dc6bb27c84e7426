package io.tenure.client.logic;

import io.tenure.client.logic.Operation.State;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.List;

/**
 * What it means that a node says nothing: it is gone, or slow, or the connection is none any more, or it was the client itself that
 * did not listen. Whoever waits asks others, and a late answer is as good as ever.
 */
final class Silence {
    /** Silence, in time-outs of an attempt, after which a connection is taken for dead. */
    static final int ATTEMPTS_MAX = 3;
    /** The same for a handshake that is worth waiting for. */
    private static final int HANDSHAKE_ATTEMPTS_MAX = 5;

    /** So late the client never is while it runs. */
    private static final long STANDSTILL_NANOS_MIN = 200_000_000;
    /** In which what has arrived during a standstill is read. */
    private static final long LAST_LOOK_NANOS = 100_000_000;

    private final Delivery delivery;
    private final LeaderSearch search;
    private final long attemptTimeoutNanos;

    /** When the last standstill ended, and how long it was. */
    private long awokeAtNanos = Long.MIN_VALUE;

    private long stoodStillNanos;

    Silence(Delivery delivery, LeaderSearch search, long attemptTimeoutNanos) {
        this.delivery = delivery;
        this.search = search;
        this.attemptTimeoutNanos = attemptTimeoutNanos;
    }

    // ------------------------------------------------------------------ the client's own

    /**
     * The process was stopped, say, or its host slept: nobody else is to blame for what came due meanwhile. Once in the time of an
     * attempt, so that a client that is always late still notices who is gone.
     */
    void noticeStandstill(long now, Timers timers) {
        Operation first = timers.first();
        long dueAtNanos = first == null ? Node.NEVER : first.timerNanos;
        for (int i = 0; i < search.nodes().size(); i++) {
            dueAtNanos = Math.min(dueAtNanos, search.nodes().get(i).dueAtNanos());
        }
        if (now - dueAtNanos < STANDSTILL_NANOS_MIN || now < awokeAtNanos + attemptTimeoutNanos) {
            return;
        }
        awokeAtNanos = now;
        stoodStillNanos = now - dueAtNanos;
        search.nodes().forEach(node -> node.excuse(stoodStillNanos + LAST_LOOK_NANOS));
    }

    /** Whether an operation whose time has come goes on waiting, as its answer may be there and was not read yet. */
    boolean excuses(long now, Operation operation, Timers timers) {
        if (now != awokeAtNanos || operation.state != State.IN_FLIGHT) {
            return false;
        }
        boolean isOver = operation.deadlineNanos <= now;
        timers.set(
                operation,
                isOver ? now + LAST_LOOK_NANOS : Math.min(operation.deadlineNanos, now + attemptTimeoutNanos));
        return true;
    }

    /** What to add to how long an operation took, if the client itself is a part of the reason. */
    String ownPart(Operation operation) {
        return operation.startedAtNanos < awokeAtNanos
                ? ", during which the client itself was paused for " + Outcomes.millis(stoodStillNanos)
                : "";
    }

    // ------------------------------------------------------------------ the nodes'

    /** Does what the silence of nodes asks for now. */
    void judge(long now) {
        for (int i = 0; i < search.nodes().size(); i++) {
            Node node = search.nodes().get(i);
            if (node.muteAtNanos <= now) {
                muted(now, node);
            }
            if (node.doubtAtNanos <= now) {
                doubted(now, node);
            }
            if (node.giveUpAtNanos <= now) {
                overdue(now, node);
            }
        }
    }

    /** A handshake, or any answer, has not come in its time. */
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
        if (!node.isKeptForScripts && node.lastScriptDeadlineNanos() > now) {
            // A script may take this long, and its outcome would be lost with the connection.
            node.isKeptForScripts = true;
            node.giveUpAtNanos = node.lastScriptDeadlineNanos();
            return;
        }
        int attempts = isConnecting ? node.connectingAttempts : ATTEMPTS_MAX;
        String reason = "no response within " + Outcomes.millis(attempts * attemptTimeoutNanos);
        if (node.isAskedItself()) {
            delivery.renew(now, node, node.name() + ": " + reason);
        } else {
            delivery.hangUp(now, node, reason);
        }
    }

    /** It may be slow, not gone: then each new connection would be given up as this one. Others are asked meanwhile all the same. */
    private static boolean isWorthWaitingFor(Node node) {
        return node.isAskedItself() || node.failures > 0;
    }

    /**
     * A node that was asked says nothing at all: its host may be gone, which no connection tells. Whoever waits for it asks the
     * others.
     */
    private void muted(long now, Node node) {
        node.muteAtNanos = Node.NEVER;
        List<Attempt> unanswered = node.unanswered();
        boolean isSuspect = false;
        for (Attempt attempt : unanswered) {
            Operation operation = attempt.operation();
            if (operation.current == attempt && !operation.isPatient() && operation.kind != OperationCase.WATCH) {
                if (!isSuspect) {
                    search.timedOut(now, node, true);
                    isSuspect = true;
                }
                String cause = node.name() + " sent nothing for " + Outcomes.millis(now - attempt.sentAtNanos());
                operation.note(node.id, operation.lastTerm, cause);
                operation.tried(node);
                delivery.retrySoon(now, operation);
            }
        }
    }

    /**
     * The first request after a long pause got no answer. Firewalls forget connections that are idle, and tell nobody: then the node
     * is well, and so are those behind the other idle connections. New ones cost a moment; a request that is sent again takes effect
     * once.
     */
    private void doubted(long now, Node node) {
        node.doubtAtNanos = Node.NEVER;
        search.timedOut(now, node, true);
        for (Node each : search.nodes()) {
            boolean isMoving =
                    each.unanswered().stream().anyMatch(attempt -> attempt.operation().kind == OperationCase.TRANSFER);
            if (each.isIdle(now) && !isMoving && each.lastScriptDeadlineNanos() <= now) {
                delivery.renew(now, each, null);
            }
        }
    }
}
