package io.tenure.client.logic;

import static io.tenure.client.logic.RequestLogic.NEVER;

import io.tenure.client.logic.ConnectionState.Closed;
import io.tenure.client.logic.ConnectionState.Handshake;
import io.tenure.protocol.Limits;
import java.util.concurrent.TimeUnit;

/** Decides when to dial a node, and when to give up its connection. It changes nothing; {@link Connections} acts. */
record Dialing(KnownNodes known, LeaderSearch search, MemberRefresh refresh, Pacing pacing, long attemptTimeoutNanos) {
    /** The connections that waiting requests need. */
    enum Demand {
        NONE,
        /** The node that the search for the leader tries. */
        TARGET,
        /** All nodes that are not suspected to be down. */
        AVAILABLE,
        ALL
    }

    enum Step {
        DIAL,
        /** Close the connection as failed, and back off. */
        GIVE_UP,
        /** Close it, and dial again at once. */
        REPLACE,
        /** Close it, because it is not needed. */
        RELEASE
    }

    record Decision(Step step, long atNanos) {
        static final Decision NONE = new Decision(null, NEVER);
    }

    /** How long the SDK waits for a node that may just be slow. Starting again would only give that node more work. */
    private static final long PATIENCE_NANOS = Limits.CLIENT_PATIENCE_MILLIS * 1_000_000;

    private static final int HANDSHAKE_TIMEOUTS_MAX = 5;
    private static final long UNUSED_NANOS_MAX = 10_000_000_000L;

    /** A node whose round trip is this much shorter than another's is in a nearer region. */
    private static final long NEARER_NANOS = 10_000_000;

    /** A node cannot respond before a request has arrived, so unanswered writes extend the timeout at this rate. */
    private static final int UPLOAD_BYTES_PER_SECOND = 64 << 10;

    private static final int UPLOAD_SECONDS_MAX = 30;

    /** A node that sends keepalives during an upload is never silent for this long, unless the connection is dead. */
    private static final long KEEPALIVES_MISSED_NANOS = 3_000_000_000L;

    /** Returns the next step for this node, unless an event changes its situation first. */
    Decision decide(long now, Node node, Demand demand) {
        if (node.state instanceof Closed closed) {
            return new Decision(Step.DIAL, Math.max(dialAtNanos(now, node, closed, demand), turnAtNanos(node)));
        }
        if (node.state instanceof Handshake handshake) {
            return isHopeless(node, handshake) ? giveUp(node, now) : Decision.NONE;
        }
        Connection open = node.connection();
        if (open.isDropped) {
            return new Decision(Step.REPLACE, now);
        }
        if (node.isRetired && !open.owesResponse()) {
            return new Decision(Step.RELEASE, now);
        }
        if (open.isOverdue) {
            return giveUp(node, keptUntilNanos(open));
        }
        boolean isUnneeded = pacing.policy == ConnectionPolicy.SDK_WITHOUT_SPARES
                && demand == Demand.NONE
                && !(search.isInUse() ? search.isTarget(node) : isLastUsed(open))
                && !open.owesResponse()
                && !isSpare(node);
        return isUnneeded ? new Decision(Step.RELEASE, open.lastUsedNanos + UNUSED_NANOS_MAX) : Decision.NONE;
    }

    private long dialAtNanos(long now, Node node, Closed closed, Demand demand) {
        if (!node.waiting.isEmpty()) {
            return now;
        }
        if (node.isRetired) {
            return NEVER;
        }
        // A handshake ends the suspicion, so the search does not miss the short times in which a flapping link works.
        boolean isSuspectNeeded = !pacing.isCrowded()
                && demand != Demand.NONE
                && node.suspectUntilNanos > now
                && search.hasSearchedFor(now, 0);
        if (demand == Demand.ALL || isSuspectNeeded) {
            return closed.retryAtNanos();
        }
        if (demand == Demand.AVAILABLE || (demand == Demand.TARGET && (search.isTarget(node) || preparesFailover()))) {
            return node.availableAtNanos();
        }
        long spareAtNanos = Math.max(closed.spareAtNanos(), node.availableAtNanos());
        if (pacing.isCrowded()) {
            boolean lacksLeader = known.leader.node() == null && search.isInUse();
            spareAtNanos = Math.max(spareAtNanos, pacing.sparesAtNanos(now, lacksLeader) + closed.spreadNanos());
        }
        // A forwarder sets no timer for a spare, so that an idle node stays idle.
        return isSpare(node) && (pacing.isSdk() || spareAtNanos <= now) ? spareAtNanos : NEVER;
    }

    /**
     * In a crowd, a client dials one node at a time, and rarely while all are down. Otherwise, a cluster that starts
     * would get several handshakes from each client at once, and complete none in time. Only the leader need not wait.
     */
    private long turnAtNanos(Node node) {
        if (!pacing.isCrowded() || node == known.leader.node() || node.isAwaitedBy(Operation::isUserStatus)) {
            return Long.MIN_VALUE;
        }
        boolean areAllDown = known.areAllDown();

        long atNanos = Long.MIN_VALUE;
        for (Node each : known.all()) {
            if (each.state instanceof Handshake handshake && (handshake.isReached || areAllDown)) {
                atNanos = Math.max(atNanos, handshake.sinceNanos + pacing.crowdNanos() + 2 * pacing.graceNanos());
            } else if (each.state instanceof Closed closed && areAllDown) {
                atNanos = Math.max(atNanos, closed.retryAtNanos() + closed.spreadNanos() / 4);
            }
        }
        return atNanos;
    }

    /** A client without spares dials the other nodes while they elect a leader, unless a crowd would do the same. */
    private boolean preparesFailover() {
        return pacing.policy == ConnectionPolicy.SDK_WITHOUT_SPARES
                && !pacing.isCrowded()
                && search.isInUse()
                && !search.hasFoundLeader();
    }

    /** Whether to keep a connection without a request for it, for a failover or for reads nearby. */
    private boolean isSpare(Node node) {
        return switch (pacing.policy) {
            case FORWARDER -> search.hasFoundLeader();
            case SDK -> search.hasFoundLeader() || refresh.hasRun();
            case SDK_WITHOUT_SPARES ->
                known.all().stream().anyMatch(other -> other.isConnected() && isNearer(node, other));
        };
    }

    private static boolean isNearer(Node node, Node other) {
        return other.roundTripNanos() > 0 && node.shortestRoundTripNanos < other.shortestRoundTripNanos - NEARER_NANOS;
    }

    private boolean isLastUsed(Connection open) {
        return known.all().stream()
                .noneMatch(other -> other.isConnected() && other.connection().lastUsedNanos > open.lastUsedNanos);
    }

    /** Whether to measure a node's round trip. The SDK dials for that only if the node is new or has failed. */
    boolean mayMeasure(long now, Node node, boolean distancesMatter) {
        if (!(node.state instanceof Closed closed) || !pacing.isSdk()) {
            return true;
        }
        return (distancesMatter || pacing.policy == ConnectionPolicy.SDK)
                && closed.spareAtNanos() <= now
                && (distancesMatter || !pacing.isCrowded())
                && (node.failures > 0 || node.roundTripNanos() == 0);
    }

    private boolean isHopeless(Node node, Handshake handshake) {
        if (handshake.isReached && pacing.isSdk()) {
            return handshake.timeouts * attemptTimeoutNanos >= PATIENCE_NANOS;
        }
        boolean mayBeSlow = handshake.isReached || node.failures > 0 || node.isAwaitedBy(Operation::isUserStatus);
        return handshake.timeouts >= (mayBeSlow ? HANDSHAKE_TIMEOUTS_MAX : 1);
    }

    private static Decision giveUp(Node node, long atNanos) {
        return new Decision(node.isAwaitedBy(Operation::isUserStatus) ? Step.REPLACE : Step.GIVE_UP, atNanos);
    }

    /** Whether the SDK can do without this silent node, because another one leads and no caller depends on this one. */
    boolean canWaitFor(Node node) {
        Node leader = known.leader.connected();
        if (!pacing.isSdk() || leader == null || leader.id == node.id) {
            return false;
        }
        // A few clients can afford a handshake to get their nearest node back, or to prepare for a failover.
        boolean isMissed = !pacing.isCrowded()
                && (leader.suspicions > 0 || leader.connection().isOverdue || isNearer(node, leader));
        return !isMissed && !node.isAwaitedBy(operation -> operation.hasNoAttemptTimeout() && !operation.isProbe());
    }

    /** Writes may still be on their way on an overdue connection, and the outcome of a script would be lost with it. */
    private long keptUntilNanos(Connection open) {
        long silentSinceNanos = open.overdueAtNanos - Connection.OVERDUE_ATTEMPTS * attemptTimeoutNanos;
        // After a failover or slow responses, a crowd explains the silence better than a dead connection does.
        if (pacing.isCrowded()
                && open.overdueAtNanos < Math.max(known.leader.changedAtNanos, pacing.slowAtNanos) + PATIENCE_NANOS
                && !open.isAvoided) {
            return Math.max(silentSinceNanos + PATIENCE_NANOS, open.lastScriptDeadlineNanos());
        }
        if (open.isAvoided) {
            return canWaitFor(open.node) ? silentSinceNanos + PATIENCE_NANOS : open.overdueAtNanos;
        }
        long uploadSeconds = Math.min(open.writes.bytes() / UPLOAD_BYTES_PER_SECOND, UPLOAD_SECONDS_MAX);
        long uploadedAtNanos = open.overdueAtNanos + TimeUnit.SECONDS.toNanos(uploadSeconds);
        if (open.node.hello.getSendsKeepalives()) {
            uploadedAtNanos = Math.min(uploadedAtNanos, silentSinceNanos + KEEPALIVES_MISSED_NANOS);
        }
        return Math.max(uploadedAtNanos, open.lastScriptDeadlineNanos());
    }
}
