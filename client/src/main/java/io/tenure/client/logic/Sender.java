package io.tenure.client.logic;

import io.tenure.client.logic.cluster.KnownNodes;
import io.tenure.client.logic.cluster.Node;
import io.tenure.client.logic.cluster.Pacing;
import io.tenure.client.logic.request.Attempt;
import io.tenure.client.logic.request.InFlight;
import io.tenure.client.logic.request.Operation;
import io.tenure.client.logic.request.Operation.State;
import io.tenure.client.logic.request.Operations;
import io.tenure.client.logic.request.Outcomes;
import io.tenure.client.logic.request.Requests;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.Outcome;
import java.util.Comparator;
import java.util.List;

/** Sends an operation to a given node, and makes the client's own status requests. */
final class Sender {
    /** A status request that measures a node or fetches the members gets this many attempt timeouts. */
    private static final int PROBE_ATTEMPTS = 3;

    private final Parts parts;
    private final KnownNodes known;
    private final Pacing pacing;
    private final Operations operations;

    Sender(Parts parts) {
        this.parts = parts;
        known = parts.known;
        pacing = parts.pacing;
        operations = parts.operations;
    }

    /** Sends the operation. If it is still unanswered on this connection, it only keeps waiting. */
    void send(long now, Node node, Operation operation) {
        String wrong = Requests.wrongAt(node, operation);
        if (wrong != null) {
            operations.end(operation, Outcomes.invalid(operation, wrong));
            return;
        }
        if (operation.isUserRetry
                && ClusterIdentity.areDifferent(
                        operation.writeId.foundingId(), node.cluster().foundingId())) {
            operation.recordCause(
                    node.id(), operation.lastTerm, "the request ID was not issued by cluster " + node.cluster());
            operation.lastRefusal = Outcome.SESSION_EXPIRED;
            operations.end(operation, Outcomes.failed(operation, "its cluster is gone", ""));
            return;
        }
        Attempt attempt = operation.attemptAt(node);
        if (attempt == null) {
            Node confirming = operation.mayCompleteEarly() ? parts.nearest.confirming(now, node) : null;
            parts.silence.testIfIdle(now, node);
            attempt = new Attempt(parts.outbox.nextRequestId(), operation, node.connection(), now, confirming);
            operation.onSent(attempt);
            InFlight.of(node.connection()).sent(attempt);
            parts.outbox.send(attempt);
            parts.poll.onSending(now, node);
        }
        node.connection().onAwaited(now);
        operation.current = attempt;
        operation.state = State.IN_FLIGHT;
        long attemptEnd = operation.hasNoAttemptTimeout()
                ? operation.deadlineNanos
                : now + pacing.attemptTimeoutNanos + operation.waitNanos() + graceNanos(now, node, operation);
        operations.timers.set(operation, Math.min(operation.deadlineNanos, attemptEnd));
    }

    /** Leaves the operation time to ask another node, unless that would need a handshake. */
    private long graceNanos(long now, Node node, Operation operation) {
        long halfNanos = operation.deadlineNanos / 2 - now / 2;
        boolean isTooLong = pacing.crowd.graceNanos() > Math.max(0, halfNanos)
                && known.all().stream().anyMatch(other -> other != node && other.isConnected());
        return isTooLong ? halfNanos : pacing.crowd.graceNanos();
    }

    /** Sends a status request to this node only, connecting first if necessary. */
    void submitTo(long now, Node node, Operation operation) {
        operations.timers.set(operation, operation.deadlineNanos);
        if (node.isConnected()) {
            send(now, node, operation);
        } else if (node.isTunnel()) {
            parts.recovery.reroute(operation, node);
        } else {
            operations.statuses.add(node, operation);
        }
    }

    /** Sends the status requests that wait for this node, if it or its tunnel is connected. */
    void sendWaiting(long now, Node node) {
        if (!node.hasWaiting()) {
            return;
        }
        Node route =
                node.isConnected() || known.advertised.mayBeBalancer(node) ? node : known.routes.tunnelTo(node.id());
        for (Operation status : operations.statuses.at(node)) {
            if (route != null && route.isConnected() && (route == node || status.isUserStatus())) {
                operations.statuses.remove(node, status);
                send(now, route, status);
            }
        }
    }

    void probe(long now, Node node, boolean isRefresh) {
        Operation probe =
                operations.create(OperationCase.STATUS, now, now + PROBE_ATTEMPTS * pacing.attemptTimeoutNanos);
        probe.roundTrips = isRefresh ? List.of() : parts.nearest.roundTrips();
        probe.isRefresh = isRefresh;
        probe.status = pacing.isSdk() ? Requests.BRIEF_STATUS : Requests.FORWARDER_STATUS;
        submitTo(now, node, probe);
    }

    void measure(long now, boolean matters) {
        known.available(now).stream()
                .filter(node -> parts.dialing.mayMeasure(now, node, matters))
                .forEach(node -> probe(now, node, false));
    }

    /** A crowd of quiet clients would send more probes than requests, so it leaves them out. */
    void reportDistances(long now, Node leader, boolean sendsLarge) {
        if (parts.nearest.isReportDue(now, sendsLarge)) {
            boolean matters = parts.nearest.takeIsBusy()
                    || sendsLarge
                    || (leader != null && leader.hello().getEarlyCommit());
            if (matters || !pacing.crowd.isPresent()) {
                measure(now, matters);
            }
        }
    }

    /**
     * Each member has its own history, so a read of the past may need tunnels to all. Requests for their statuses open
     * those. Returns whether any is still pending.
     */
    boolean reachMembers(long now, Operation read) {
        List<Operation> statuses = read.historyResponses.statuses;
        if (statuses.isEmpty() && read.hasTriedAny()) {
            for (int member : known.advertised.ids()) {
                boolean mayTunnel = known.connectedTo(member) == null && parts.tunnels.entranceTo(now, member) != null;
                Node route = mayTunnel ? known.routeTo(now, member) : null;
                if (route != null) {
                    Operation status =
                            operations.create(OperationCase.STATUS, now, now + 2 * pacing.attemptTimeoutNanos);
                    status.isInternal = true;
                    statuses.add(status);
                    submitTo(now, route, status);
                }
            }
        }
        return statuses.stream().anyMatch(status -> status.state != State.ENDED);
    }

    /** Sends the count of failed requests for the traffic chart. A retry could count them twice, so it has none. */
    void reportFailures() {
        int failureCount = operations.takeFailureCount();
        if (failureCount == 0) {
            return;
        }
        ClientRequest.Builder report = ClientRequest.newBuilder()
                .setStatus(Requests.BRIEF_STATUS.toBuilder().setFailedRequests(failureCount));
        known.all().stream()
                .filter(node -> node.isConnected() && !node.isRetired() && parts.choice.conflict() == null)
                .max(Comparator.comparingLong(node -> node.connection().lastReplyNanos()))
                .ifPresent(node -> parts.outbox.sendOnce(node.connection(), report));
    }
}
