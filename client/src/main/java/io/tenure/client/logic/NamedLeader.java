package io.tenure.client.logic;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Member;
import java.util.Comparator;

/**
 * The node that the cluster has named as its leader, which alone gets large writes. Small requests find the leader by
 * trying the nodes ({@link LeaderSearch}). Large ones would fill a narrow link with copies, so they stay where they
 * are, and the client asks all nodes for their status instead. It also does so while the leader is silent, because
 * trying the nodes in turn may wait at a second dead one.
 */
final class NamedLeader {
    /** A leader can have been replaced within this time. */
    private static final long QUIET_NANOS = 1_000_000_000;

    /** All clients of a silent leader ask at the same time, which must not delay the election. */
    private static final long SUSPECTED_PAUSE_NANOS = 50_000_000;

    private final Delivery delivery;
    private final KnownNodes known;
    private final LeaderSearch search;

    /** The known leader. It is null if there is none, or if it has since refused a request or lost its connection. */
    private Node leader;

    private long term = -1;
    private long askedAtNanos = Long.MIN_VALUE;
    private long checkedAtNanos = Long.MIN_VALUE;
    private long askingSinceNanos = Node.NEVER;
    private long nextRoundNanos = Long.MIN_VALUE;

    NamedLeader(Delivery delivery, KnownNodes known, LeaderSearch search) {
        this.delivery = delivery;
        this.known = known;
        this.search = search;
    }

    /** Returns the leader if requests can be sent to it now, and otherwise null. */
    Node connected() {
        return leader != null && leader.isConnected() && !leader.isRetired ? leader : null;
    }

    /** The node itself has responded as the leader of this term. */
    void onLeads(Node node, long itsTerm) {
        boolean isBetterAddress = leader != null && node.id == leader.id && node.isGiven && !leader.isGiven;
        // A restored cluster may have a lower term, which is accepted once the known leader has failed.
        boolean isVacant = leader == null || leader.isRetired;
        if (itsTerm > term || isVacant || (itsTerm == term && (connected() == null || isBetterAddress))) {
            follow(node, itsTerm);
        }
    }

    /** The node has refused a request because it does not lead. */
    void onRefused(Node node, ClientReply reply) {
        onLost(node);
        if (reply.getTerm() > term && reply.getLeaderId() != reply.getNodeId()) {
            onHint(known.hinted(reply), reply.getTerm());
        }
    }

    void forgetTerm() {
        term = -1;
    }

    void onLost(Node node) {
        if (node == leader) {
            leader = null;
        }
    }

    void onStatus(Node node, ClientReply reply) {
        Node before = leader;
        if (reply.getLeaderId() == reply.getNodeId()) {
            onLeads(node, reply.getTerm());
        } else if (reply.getLeaderId() >= 0) {
            onHint(known.hinted(withLeaderAddress(reply)), reply.getTerm());
        }
        if (leader != before) {
            leader.hinted(term);
            search.leads(leader, term);
        }
    }

    private static ClientReply withLeaderAddress(ClientReply reply) {
        for (Member member : reply.getStatus().getMembersList()) {
            if (member.getNodeId() == reply.getLeaderId()) {
                return reply.toBuilder()
                        .setLeaderAddress(member.getClientAddress())
                        .build();
            }
        }
        return reply;
    }

    /** Handles a leader hint. Followers keep naming a failed leader, so a hint is followed only if its term is new. */
    private void onHint(Node hinted, long itsTerm) {
        if (hinted != null && itsTerm > term) {
            follow(hinted, itsTerm);
        }
    }

    private void follow(Node node, long itsTerm) {
        leader = node;
        term = itsTerm;
        for (Node other : known.all()) {
            if (other.id != node.id) {
                other.unanswered().forEach(this::redirect);
            }
        }
    }

    private void redirect(Attempt attempt) {
        Operation operation = attempt.operation();
        boolean needsLeader = operation.isLarge() || operation.isWrite || (operation.isRead() && !operation.isLocal());
        if (attempt.isCurrent() && needsLeader && !operation.mustNotRetry()) {
            delivery.submit(operation);
        }
    }

    /**
     * Call it for each request that is sent. If a distant leader has been quiet, this asks the nearest other node
     * whether it still leads, which is quicker than waiting for a dead one.
     */
    void onSending(long now, Node node) {
        if (node == leader
                && Math.max(node.connection().lastBytesNanos, checkedAtNanos) <= now - QUIET_NANOS
                && node.connection().isDistant()) {
            checkedAtNanos = now;
            known.all().stream()
                    .filter(other -> other.id != node.id && other.isConnected() && !other.isRetired)
                    .min(Comparator.comparingLong(other -> other.connection().distanceNanos()))
                    .ifPresent(nearest -> delivery.outbox.askForStatus(now, nearest.connection()));
        }
    }

    /**
     * Asks who leads while that is in doubt, and returns when to call it again.
     *
     * @param isNeeded whether a large write waits to be sent
     */
    long turn(long now, boolean isNeeded) {
        long doubtAtNanos = isNeeded && connected() == null ? now : suspectedAtNanos();
        for (int i = 0; i < known.all().size(); i++) {
            Node node = known.all().get(i);
            if (leader == null || node.id == leader.id || search.isTarget(node)) {
                doubtAtNanos = Math.min(doubtAtNanos, stalledAtNanos(node));
            }
        }
        if (doubtAtNanos > now) {
            askingSinceNanos = Node.NEVER;
            return doubtAtNanos;
        }
        askingSinceNanos = Math.min(askingSinceNanos, now);
        if (now >= nextRoundNanos) {
            askedAtNanos = now;
            nextRoundNanos = now + search.pauseNanos(now - askingSinceNanos);
            known.all().stream().filter(node -> !node.isRetired).forEach(node -> ask(now, node));
        }
        return nextRoundNanos;
    }

    /** A leader that answers status requests is only slow, so it is in doubt only after each further silence. */
    private long suspectedAtNanos() {
        boolean isSuspected = leader != null && leader.suspicions > 0 && leader.owesResponse();
        return isSuspected
                ? Math.max(
                        leader.connection().lastBytesNanos + Connection.SILENCE_NANOS_MIN,
                        askedAtNanos + SUSPECTED_PAUSE_NANOS)
                : Node.NEVER;
    }

    private void ask(long now, Node node) {
        if (node.isConnected()) {
            delivery.outbox.askForStatus(now, node.connection());
        } else if (node.mayDial(now)) {
            delivery.connect(now, node);
        }
        if (leader != null && node.id != leader.id && stalledAtNanos(node) <= now) {
            search.failed(node); // Leave a stalled follower now, because callers may give up before it times out.
        }
    }

    /** Whether the client has asked for at least this long, and has no leader. */
    boolean isMissingFor(long now, long nanos) {
        return connected() == null && askingSinceNanos <= now - nanos;
    }

    private static long stalledAtNanos(Node node) {
        return node.state instanceof Connection open ? open.stalledAtNanos() : Node.NEVER;
    }
}
