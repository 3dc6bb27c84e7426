package io.tenure.client.logic;

import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.List;

/**
 * Keeps the member list current by asking one node after another for its status, also while the client is idle.
 * Otherwise, a client would know no working address after all members have been replaced. It also closes the
 * connections to removed nodes.
 */
final class MemberRefresh {
    private static final long INTERVAL_NANOS = 2_000_000_000L;
    /** The time between two refreshes while there is a sign that the members have changed. */
    private static final long SOON_NANOS = 250_000_000;

    private final Delivery delivery;
    private final KnownNodes known;
    private final long attemptTimeoutNanos;

    private long dueAtNanos = RequestLogic.NEVER;
    private long lastNanos = Long.MIN_VALUE;
    /** Selects the node for the next refresh. */
    private int rotation;

    MemberRefresh(Delivery delivery, KnownNodes known, long attemptTimeoutNanos) {
        this.delivery = delivery;
        this.known = known;
        this.attemptTimeoutNanos = attemptTimeoutNanos;
    }

    /** {@code firstRotation} is random, which spreads the requests of many clients over the nodes. */
    void start(long now, int firstRotation) {
        rotation = firstRotation;
        dueAtNanos = now + INTERVAL_NANOS;
    }

    void stop() {
        dueAtNanos = RequestLogic.NEVER;
    }

    long dueAtNanos() {
        return dueAtNanos;
    }

    /** Brings the next refresh forward, because a node that closes a working connection may have been removed. */
    void onConnectionLost(long now) {
        advanceTo(Math.max(now, lastNanos + SOON_NANOS));
    }

    /**
     * Brings the next refresh forward, because a request has found no node that serves it, or because the members are
     * changing.
     */
    void soon(long now) {
        advanceTo(now + SOON_NANOS);
    }

    private void advanceTo(long atNanos) {
        if (dueAtNanos != RequestLogic.NEVER) {
            dueAtNanos = Math.min(dueAtNanos, atNanos);
        }
    }

    void turn(long now) {
        for (int i = 0; i < known.all().size(); i++) {
            Node node = known.all().get(i);
            if (node.isRetired && node.state == Node.State.CONNECTED && !node.owesResponse()) {
                delivery.closeConnection(now, node, "it is no longer a member of the cluster");
            }
        }
        if (now >= dueAtNanos) {
            lastNanos = now;
            dueAtNanos = now + INTERVAL_NANOS;
            refresh(now);
        }
    }

    private void refresh(long now) {
        List<Node> available = known.all().stream()
                .filter(node -> node.availableAtNanos() <= now)
                .toList();
        List<Node> connected = available.stream()
                .filter(node -> node.state == Node.State.CONNECTED)
                .toList();
        if (connected.isEmpty()) {
            available.forEach(node -> askForStatus(now, node));
        } else {
            askForStatus(now, connected.get(Math.floorMod(rotation++, connected.size())));
            // With a connection to each member, the client notices at once when one of them stops.
            available.forEach(node -> delivery.connect(now, node));
        }
        if (connected.isEmpty()
                || delivery.search.hasSearchedFor(now, attemptTimeoutNanos)
                || delivery.named.isMissingFor(now, attemptTimeoutNanos)) {
            // The last resort: a name that the user gave may lead to a new member by now. The handshake shows its ID.
            known.all().stream()
                    .filter(node -> node.isRetired && node.isGiven && node.retryAtNanos <= now)
                    .forEach(node -> delivery.connect(now, node));
        }
    }

    private void askForStatus(long now, Node node) {
        Operation probe =
                delivery.operation(OperationCase.STATUS, now, now + Silence.ATTEMPTS_MAX * attemptTimeoutNanos);
        probe.roundTrips = List.of();
        probe.isRefresh = true;
        delivery.submitTo(now, node, probe);
    }
}
