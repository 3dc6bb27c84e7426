package io.tenure.client.logic;

import io.tenure.protocol.proto.ClientReply;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Finds the leader. It follows leader hints, but a hint may name a dead or paused node, or form a cycle. So after a few
 * hints, or without one, it tries the nodes in turn, with growing pauses. A timeout drops the known leader at once, so
 * that the client does not stick to a dead node.
 */
final class LeaderSearch {
    private static final int NONE = -1;
    /** The most leader hints that are followed in a row without a pause. */
    private static final int HOPS_MAX = 2;

    private static final long PAUSE_NANOS_MIN = 10_000_000;
    private static final long PAUSE_NANOS_MAX = 250_000_000;
    /**
     * Within the bounds above, a pause is 1/16 of the search so far, so the client finds a new leader soon after its
     * election.
     */
    private static final int PAUSE_SHARE = 16;

    private static final int SUSPICION_DOUBLINGS_MAX = 1;

    private final KnownNodes known;
    private final List<Node> nodes;
    private final RandomGenerator random;
    private final long suspicionNanos;

    private int target = NONE;
    /** The node that was tried last, from which the round robin continues. */
    private int cursor;
    /** Whether the target has sent a reply that only a leader sends. */
    private boolean proven;
    /** The highest term in a reply from a leader. */
    private long leaderTerm = -1;

    private boolean isSearching;
    /** When the first node of this search replied that it is not the leader. */
    private long searchingSinceNanos;

    private int hops;
    private long resumeAtNanos = Long.MIN_VALUE;
    /** The {@link KnownNodes#version} when the pause began. A new address ends the pause. */
    private int pausedAtVersion;

    LeaderSearch(KnownNodes known, long attemptTimeoutNanos, RandomGenerator random) {
        this.known = known;
        nodes = known.all();
        this.random = random;
        suspicionNanos = attemptTimeoutNanos;
        cursor = random.nextInt(nodes.size());
    }

    List<Node> nodes() {
        return nodes;
    }

    /** Returns when to call {@link #target} again after it returned null. */
    long resumeAtNanos() {
        return resumeAtNanos;
    }

    /** Whether to keep this node connected while a leader is known, so that a failover needs no new connection. */
    boolean isStandBy(long now, Node node) {
        return proven && node.availableAtNanos() <= now;
    }

    boolean hasFoundLeader() {
        return proven;
    }

    /** Whether any leader has ever responded. From then on, a hint with a newer term ends its node's backoff. */
    boolean hasKnownLeader() {
        return leaderTerm >= 0;
    }

    boolean isTarget(Node node) {
        return target == node.position;
    }

    /** Returns the node to try now, or null if the search pauses until {@link #resumeAtNanos}. */
    Node target(long now) {
        if (now < resumeAtNanos && pausedAtVersion == known.version()) {
            return null;
        }
        if (target != NONE && nodes.get(target).availableAtNanos() > now) {
            target = NONE;
        }
        if (target == NONE) {
            choose(now);
        }
        if (target == NONE) {
            return null;
        }
        preferGivenAddress(now, nodes.get(target));
        return nodes.get(target);
    }

    /**
     * Changes to the address that the user gave for the same node, because an advertised one may take a longer route.
     * It waits until nothing is in flight, so that no request overtakes another.
     */
    private void preferGivenAddress(long now, Node current) {
        if (current.isGiven || current.id < 0 || current.owesResponse()) {
            return;
        }
        for (Node node : nodes) {
            boolean isUsable = node.isConnected() && node.suspicions == 0 && node.availableAtNanos() <= now;
            if (node.isGiven && node.id == current.id && isUsable) {
                // Unlike aim(), this does not move the round-robin cursor. Moving it back would keep the search from
                // reaching later nodes.
                target = node.position;
                return;
            }
        }
    }

    private void choose(long now) {
        long soonest = Long.MAX_VALUE;
        for (int i = 1; i <= nodes.size(); i++) {
            Node node = nodes.get((cursor + i) % nodes.size());
            if (node.availableAtNanos() <= now) {
                aim(node, false);
                return;
            }
            soonest = Math.min(soonest, node.availableAtNanos());
        }
        pauseUntil(soonest);
    }

    private void pauseUntil(long atNanos) {
        resumeAtNanos = atNanos;
        pausedAtVersion = known.version();
    }

    private void aim(Node node, boolean newProven) {
        target = node.position;
        cursor = node.position;
        proven = newProven;
    }

    void forgetTerms() {
        leaderTerm = -1;
        nodes.forEach(node -> node.hintedTerm = -1);
    }

    /** Asks this node next, because it is the only one that is connected. */
    void prefer(Node node) {
        aim(node, false);
    }

    /** Records a reply that only a leader sends. A late reply does not override a newer known leader. */
    void leads(Node node, long term) {
        if (term < leaderTerm) {
            return;
        }
        if (target != node.position && proven && term == leaderTerm) {
            return;
        }
        leaderTerm = term;
        aim(node, true);
        isSearching = false;
        hops = 0;
        resumeAtNanos = Long.MIN_VALUE;
    }

    /** Handles a reply that the node is not the leader, and follows its hint if that is usable. */
    void refused(long now, Node node, ClientReply reply) {
        if (target != node.position) {
            return;
        }
        target = NONE;
        proven = false;
        if (!isSearching) {
            isSearching = true;
            searchingSinceNanos = now;
        }
        Node hinted = reply.getTerm() >= leaderTerm ? known.hinted(reply) : null;
        if (hinted != null && leaderTerm >= 0 && reply.getTerm() > leaderTerm) {
            hinted.hinted(reply.getTerm());
        }
        if (hinted != null && hinted != node && hops < HOPS_MAX && hinted.availableAtNanos() <= now) {
            hops++;
            aim(hinted, false);
            return;
        }
        hops = 0;
        pauseUntil(now + pauseNanos(now - searchingSinceNanos));
    }

    /** Returns the next pause. Jitter shortens it by up to half, so that clients do not all retry together. */
    long pauseNanos(long searchedNanos) {
        long share = searchedNanos / PAUSE_SHARE;
        long longest = Math.max(PAUSE_NANOS_MIN, Math.min(share, PAUSE_NANOS_MAX));
        return longest - random.nextLong(longest / 2 + 1);
    }

    /** The node's connection failed or broke. */
    void failed(Node node) {
        if (target == node.position) {
            target = NONE;
            proven = false;
        }
    }

    /**
     * An attempt at the node timed out.
     *
     * @param silent whether the node has sent nothing at all since the attempt began
     */
    void timedOut(long now, Node node, boolean silent) {
        // Avoiding the only node would not help.
        if (silent && nodes.stream().anyMatch(other -> other != node && !other.isRetired)) {
            int doublings = Math.min(node.suspicions++, SUSPICION_DOUBLINGS_MAX);
            node.suspectUntilNanos = now + (suspicionNanos << doublings);
        }
        failed(node);
    }

    /** Whether nodes have denied being the leader for at least this long. */
    boolean hasSearchedFor(long now, long nanos) {
        return isSearching && now - searchingSinceNanos >= nanos;
    }
}
