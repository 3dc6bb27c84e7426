package io.tenure.client.logic;

import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Keeps the member list current by asking one node after another for its status, also while the client is idle.
 * Otherwise, a client would know no working address after all members have been replaced. It also closes the
 * connections to removed nodes.
 */
final class MemberRefresh {
    private static final long INTERVAL_NANOS_MIN = 2_000_000_000L;
    private static final long INTERVAL_NANOS_MAX = 10_000_000_000L;
    /** Within those bounds, the interval is a quarter of the time for which the members have stayed the same. */
    private static final int INTERVAL_SHARE = 4;

    /** The time between two refreshes while there is a sign that the members have changed. */
    private static final long SOON_NANOS = 250_000_000;

    private final Delivery delivery;
    private final KnownNodes known;
    private final long attemptTimeoutNanos;
    private final RandomGenerator random;

    private long changedNanos;
    private long dueAtNanos = RequestLogic.NEVER;
    private long lastNanos = Long.MIN_VALUE;
    /** Selects the node for the next refresh. */
    private int rotation;

    MemberRefresh(Delivery delivery, KnownNodes known, long attemptTimeoutNanos, RandomGenerator random) {
        this.random = random;
        this.delivery = delivery;
        this.known = known;
        this.attemptTimeoutNanos = attemptTimeoutNanos;
    }

    /** {@code firstRotation} is random, which spreads the requests of many clients over the nodes. */
    void start(long now, int firstRotation) {
        rotation = firstRotation;
        changedNanos = now;
        dueAtNanos = now + INTERVAL_NANOS_MIN;
    }

    /** Only the SDK starts it. A forwarder gets the members from its node. */
    boolean isStarted() {
        return dueAtNanos != RequestLogic.NEVER;
    }

    void stop() {
        dueAtNanos = RequestLogic.NEVER;
    }

    long dueAtNanos() {
        return dueAtNanos;
    }

    /** Brings the next refresh forward, because a node that closes a working connection may have been removed. */
    void onConnectionLost(long now) {
        advanceTo(Math.max(now + jitterNanos(now), lastNanos + SOON_NANOS));
    }

    void onMembersChanged(long now) {
        changedNanos = now;
        soon(now);
    }

    private long intervalNanos(long now) {
        return Math.max(INTERVAL_NANOS_MIN, Math.min((now - changedNanos) / INTERVAL_SHARE, INTERVAL_NANOS_MAX));
    }

    /** Up to two seconds, so that the clients of a failed leader do not all ask during the election. */
    private long jitterNanos(long now) {
        long nanosMax = (intervalNanos(now) - INTERVAL_NANOS_MIN) / 4;
        return isStarted() && nanosMax > 0 ? random.nextLong(nanosMax) : 0;
    }

    /**
     * Brings the next refresh forward, because a request has found no node that serves it, or because the members are
     * changing.
     */
    void soon(long now) {
        advanceTo(now + SOON_NANOS);
    }

    private void advanceTo(long atNanos) {
        if (isStarted()) {
            dueAtNanos = Math.min(dueAtNanos, atNanos);
        }
    }

    void turn(long now) {
        for (int i = 0; i < known.all().size(); i++) {
            Node node = known.all().get(i);
            if (node.isRetired && node.isConnected() && !node.owesResponse()) {
                delivery.closeConnection(now, node, "it is no longer a member of the cluster");
            }
        }
        if (now >= dueAtNanos) {
            lastNanos = now;
            dueAtNanos = now + intervalNanos(now) - jitterNanos(now);
            refresh(now);
        }
    }

    private void refresh(long now) {
        List<Node> available = known.all().stream()
                .filter(node -> node.availableAtNanos() <= now)
                .toList();
        List<Node> connected =
                available.stream().filter(node -> node.isConnected()).toList();
        if (connected.isEmpty()) {
            available.forEach(node -> askForStatus(now, node));
            advanceTo(now + INTERVAL_NANOS_MIN); // An idle client must notice soon that its cluster is back.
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
                    .filter(node -> node.isRetired && node.isGiven && node.mayDial(now))
                    .forEach(node -> delivery.connect(now, node));
        }
    }

    private void askForStatus(long now, Node node) {
        Operation probe =
                delivery.operation(OperationCase.STATUS, now, now + Connection.OVERDUE_ATTEMPTS * attemptTimeoutNanos);
        probe.roundTrips = List.of();
        probe.isRefresh = true;
        delivery.submitTo(now, node, probe);
    }
}
