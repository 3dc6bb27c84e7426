package io.tenure.client.logic;

import io.tenure.protocol.proto.ClientReply;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Which node to ask. Hints are followed while they are plausible, and never trusted: they may name a node that is gone,
 * stopped, or that points back. After a few hints without an answer from a leader, or without a hint, the nodes are
 * asked in turn, with pauses that grow with the search. A time-out drops the leader at once: who keeps to one that is
 * gone never gets an answer.
 */
final class LeaderSearch {
    private static final int NONE = -1;
    /** Hints followed in a row without a pause. */
    private static final int HOPS_MAX = 2;

    private static final long PAUSE_NANOS_MIN = 10_000_000;
    private static final long PAUSE_NANOS_MAX = 250_000_000;
    /** Share of the time searched so far that a pause may add: so little of an election is waited for in vain. */
    private static final int PAUSE_SHARE = 16;

    private static final int SUSPICION_DOUBLINGS_MAX = 1;

    private final KnownNodes known;
    private final List<Node> nodes;
    private final RandomGenerator random;
    private final long suspicionNanos;

    private int target = NONE;
    /** The node asked last, where the round goes on. */
    private int cursor;
    /** Whether the target has answered as only a leader does. */
    private boolean proven;
    /** Largest term of an answer that only a leader gives. */
    private long leaderTerm = -1;

    private boolean isSearching;
    /** When the first who was asked said that it does not lead. */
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

    /** When asking may go on, if {@link #target} had nobody to ask. */
    long resumeAtNanos() {
        return resumeAtNanos;
    }

    /** The node at the other end of a connection, or null if it is no longer wanted. */
    Node nodeOf(int connection) {
        for (Node node : nodes) {
            if (node.state != Node.State.IDLE && node.connection == connection) {
                return node;
            }
        }
        return null;
    }

    /**
     * Nodes to be connected to though nobody asks them: while there is a leader all others, so that who leads next can be asked
     * without delay.
     */
    List<Node> standBys(long now) {
        return proven
                ? nodes.stream().filter(node -> node.availableAtNanos() <= now).toList()
                : List.of();
    }

    /** The node to ask now, or null: then nobody may be asked before {@link #resumeAtNanos}. */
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
        return target == NONE ? null : nodes.get(target);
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

    /** Asks this node next, because it is the only one that is connected. */
    void prefer(Node node) {
        aim(node, false);
    }

    /** The node answered as only a leader does. A late answer doesn't depose a leader that is known to be one. */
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

    /** The node says that it doesn't lead, and perhaps who does. */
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
        pauseUntil(now + pauseNanos(now));
    }

    /** Spread over its second half, so that clients that lost their leader together don't come back together. */
    private long pauseNanos(long now) {
        long share = (now - searchingSinceNanos) / PAUSE_SHARE;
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
     * @param silent whether nothing else was heard from it since either
     */
    void timedOut(long now, Node node, boolean silent) {
        if (silent
                && nodes.stream()
                        .anyMatch(other -> other != node && !other.isRetired)) { // Else there is nobody to ask first.
            int doublings = Math.min(node.suspicions++, SUSPICION_DOUBLINGS_MAX);
            node.suspectUntilNanos = now + (suspicionNanos << doublings);
        }
        failed(node);
    }

    /** Whether nodes have denied being the leader for at least this long. */
    boolean hasSearchedFor(long now, long nanos) {
        return isSearching && now - searchingSinceNanos >= nanos;
    }

    /** A suffix that names the nodes to which the client cannot connect, other than the one that {@code cause} is about. */
    String unreachable(String cause) {
        StringBuilder text = new StringBuilder();
        for (Node node : nodes) {
            if (node.lastError != null && node.denial == null && !node.isRetired && !cause.contains(node.lastError)) {
                text.append("; ").append(node.lastError);
            }
        }
        return text.toString();
    }

    /** Why no node serves, for a person. */
    String trouble() {
        StringBuilder text = new StringBuilder();
        for (Node node : nodes) {
            if (node.lastError != null && (node.isGiven || !node.isRetired)) {
                text.append(text.length() == 0 ? "" : "; ").append(node.lastError);
            }
        }
        return text.length() == 0 ? "no node has responded yet" : text.toString();
    }
}
