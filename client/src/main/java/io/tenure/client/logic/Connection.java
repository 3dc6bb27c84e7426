package io.tenure.client.logic;

import static io.tenure.client.logic.RequestLogic.NEVER;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** An open connection to a node. Its requests in flight keep their order, so that they are retried in that order. */
final class Connection implements ConnectionState {
    /** A connection is overdue after this many attempt timeouts without any bytes. */
    static final int OVERDUE_ATTEMPTS = 3;

    /**
     * The shortest silence after which other nodes are tried. It exceeds a healthy node's pauses, and is below the
     * default election timeout of 400 ms, so that the next leader is found as soon as it is elected.
     */
    static final long SILENCE_NANOS_MIN = 250_000_000;

    /** The silence after which other nodes are tried, in multiples of the recent latency. */
    private static final int SILENCE_LATENCIES = 4;

    /** The latency estimate decays by 1/8 with each reply. */
    private static final int LATENCY_MEMORY = 8;

    final Node node;
    final int number;
    /** The node that carries this connection in a tunnel, or null. */
    final Node entrance;

    final long openedAtNanos;
    final WritesInFlight writes;
    private final long attemptTimeoutNanos;
    private final Pacing pacing;

    /** How long connecting took, including the handshake, which is several round trips. */
    private final long connectedAfterNanos;

    /** When the connection may be dead, unless bytes arrive first. */
    long overdueAtNanos = NEVER;

    boolean isOverdue;

    /** Whether it is overdue but kept, and gets no requests until bytes arrive. */
    boolean isAvoided;

    /** Whether a firewall has probably dropped it while it was idle. */
    boolean isDropped;

    /** When it was opened, or last carried a request other than a probe. */
    long lastUsedNanos;

    /** When to retry pending requests on other nodes, unless a reply arrives first. */
    long silentAtNanos = NEVER;

    /** When to replace a previously idle connection, unless its first request gets a reply. */
    long replaceAtNanos = NEVER;

    /** When the handshake or an operation last got its reply. */
    long lastHeardNanos;

    /** When anything last arrived, even a part of a reply. */
    long lastBytesNanos;

    /** The number of the unanswered request of {@link Outbox#askForStatus}, or 0. */
    long questionId;

    // The leader that the node has named in its last refusal or status, or -1.
    int namedLeader = -1;
    long namedTerm;
    long namedAtNanos = Long.MIN_VALUE;

    /** Since when a response has been expected without any bytes arriving. The long poll of a watch does not count. */
    private long silentSinceNanos = NEVER;

    /** The highest recent latency, or 0 before the first reply on this connection. */
    private long latencyNanos;

    /** Unanswered requests on this connection, by their numbers, oldest first. */
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>();

    /** How many of {@link #attempts} are long polls of watches, whose lack of a reply is normal. */
    private int polls;

    Connection(long now, Node node, Handshake handshake, long attemptTimeoutNanos, Pacing pacing) {
        this.pacing = pacing;
        this.node = node;
        this.attemptTimeoutNanos = attemptTimeoutNanos;
        number = handshake.number;
        entrance = handshake.entrance;
        openedAtNanos = now;
        writes = new WritesInFlight(node);
        connectedAfterNanos = now - handshake.sinceNanos;
        lastUsedNanos = now;
        lastHeardNanos = now;
        lastBytesNanos = now;
    }

    @Override
    public int number() {
        return number;
    }

    /** Whether a request other than a watch is in flight. */
    boolean owesResponse() {
        return attempts.size() > polls;
    }

    void sent(Attempt attempt, boolean wasIdle) {
        polls += pollsIn(attempt);
        lastUsedNanos = attempt.operation().isProbe() ? lastUsedNanos : attempt.sentAtNanos();
        if (polls == 0 && attempts.isEmpty() && wasIdle) {
            long usual = latencyNanos > 0 ? latencyNanos : connectedAfterNanos;
            replaceAtNanos = attempt.sentAtNanos() + Math.max(SILENCE_NANOS_MIN, SILENCE_LATENCIES * usual);
        }
        attempts.put(attempt.requestId(), attempt);
        if (attempt.operation().isPaced()) {
            writes.onSent(attempt);
        }
        listen(attempt.sentAtNanos());
        startTimeout(attempt.sentAtNanos());
        if (pollsIn(attempt) == 0) {
            expectBytes(attempt.sentAtNanos());
        }
    }

    /** Records a request to which the node should respond at once. */
    void expectBytes(long now) {
        silentSinceNanos = Math.min(silentSinceNanos, now);
        startTimeout(now);
    }

    long silentSinceNanos() {
        return silentSinceNanos;
    }

    boolean isSilent(long now) {
        long usualNanos = Math.max(2 * Math.max(latencyNanos, distanceNanos()), pacing.crowd.graceNanos());
        return isOverdue || silentSinceNanos <= now - Math.max(SILENCE_NANOS_MIN, usualNanos);
    }

    void onLeaderNamed(long now, ClientReply reply) {
        namedLeader = reply.getLeaderId();
        namedTerm = reply.getTerm();
        namedAtNanos = now;
    }

    /** Starts the connection's timeout, unless it is running. */
    private void startTimeout(long now) {
        if (overdueAtNanos == NEVER) {
            overdueAtNanos = now + OVERDUE_ATTEMPTS * attemptTimeoutNanos + pacing.crowd.connectionGraceNanos();
        }
    }

    /** Records that the connection works, which does not show that its node can serve requests. */
    void onBytes(long now) {
        lastBytesNanos = now;
        isOverdue = false;
        isAvoided = false;
        silentSinceNanos = owesResponse() || questionId != 0 ? now : NEVER;
        replaceAtNanos = NEVER;
        overdueAtNanos = attempts.isEmpty() && questionId == 0
                ? NEVER
                : now + OVERDUE_ATTEMPTS * attemptTimeoutNanos + pacing.crowd.connectionGraceNanos();
    }

    /**
     * Returns when unanswered writes should trigger status requests to find the leader. A few small writes never do,
     * because their retries find it.
     */
    long stalledAtNanos() {
        if (writes.bytes() <= Operation.SMALL_BYTES_MAX && !writes.hasAbandoned()) {
            return NEVER;
        }
        return Math.min(silentAtNanos(writes.progressAtNanos()), writes.progressAtNanos() + attemptTimeoutNanos);
    }

    /** Sets {@link #silentAtNanos} if a reply is expected and that timer is not running. */
    void listen(long now) {
        if (silentAtNanos == NEVER && attempts.size() > polls) {
            silentAtNanos = silentAtNanos(now);
        }
    }

    /** Whether the node is so far away that noticing its silence takes longer than usual. */
    boolean isDistant() {
        return SILENCE_LATENCIES * Math.min(latencyNanos, distanceNanos()) > SILENCE_NANOS_MIN;
    }

    /** Returns the round-trip time. Until that is measured, it is estimated from the two round trips of connecting. */
    long distanceNanos() {
        return node.roundTripNanos() > 0 ? node.roundTripNanos() : connectedAfterNanos / 2;
    }

    /**
     * The last deadline of the scripts and published messages in flight, or {@link Long#MIN_VALUE} if there are none.
     */
    long lastScriptDeadlineNanos() {
        return attempts.values().stream()
                .map(Attempt::operation)
                .filter(operation -> operation.kind == OperationCase.SCRIPT || operation.publish != null)
                .mapToLong(operation -> operation.deadlineNanos)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    @Override
    public long dueAtNanos() {
        return Math.min(isOverdue ? NEVER : overdueAtNanos, Math.min(silentAtNanos, replaceAtNanos));
    }

    @Override
    public void postponeTimers(long nanos) {
        silentSinceNanos = silentSinceNanos == NEVER ? NEVER : silentSinceNanos + nanos;
        overdueAtNanos = overdueAtNanos == NEVER ? NEVER : overdueAtNanos + nanos;
        silentAtNanos = silentAtNanos == NEVER ? NEVER : silentAtNanos + nanos;
        replaceAtNanos = replaceAtNanos == NEVER ? NEVER : replaceAtNanos + nanos;
    }

    /** Returns when a reply will be long overdue, based on recent latency, or {@code NEVER} if there is no sample. */
    private long silentAtNanos(long now) {
        return latencyNanos == 0
                ? NEVER
                : now
                        + Math.max(
                                SILENCE_NANOS_MIN,
                                Math.max(SILENCE_LATENCIES * latencyNanos, pacing.crowd.graceNanos()));
    }
    /** Returns the attempts in flight, oldest first. */
    List<Attempt> unanswered() {
        return List.copyOf(attempts.values());
    }

    /** Stops waiting for the attempt's reply. */
    void forget(long now, Attempt attempt) {
        Attempt removed = attempts.remove(attempt.requestId());
        polls -= pollsIn(removed);
        if (removed != null && attempt.operation().isPaced()) {
            writes.onAbandoned(now, attempt);
        }
    }

    /** Records that a follower has confirmed this provisional response. */
    void onConfirmed(long now, Attempt attempt, ClientReply reply) {
        if (attempts.remove(attempt.requestId()) != null) {
            writes.onAnswered(now, attempt, reply);
        }
    }

    private static int pollsIn(Attempt attempt) {
        return attempt != null && attempt.operation().kind == OperationCase.WATCH ? 1 : 0;
    }

    /** Records a reply, and removes and returns its attempt. Returns null if the attempt was abandoned. */
    Attempt onReply(long now, long requestId, ClientReply reply) {
        Attempt attempt = attempts.remove(requestId);
        polls -= pollsIn(attempt);
        lastHeardNanos = now;
        onBytes(now);
        if (attempt == null) {
            writes.onLateReply(now, requestId, reply);
        } else if (attempt.operation().isPaced()) {
            writes.onAnswered(now, attempt, reply);
        }
        if (attempt != null && pollsIn(attempt) == 0) {
            recordLatency(now - attempt.sentAtNanos());
            pacing.crowd.onLatency(now, now - attempt.sentAtNanos());
        }
        silentAtNanos = attempts.size() == polls ? NEVER : silentAtNanos(now);
        node.onReply();
        return attempt;
    }

    void recordLatency(long nanos) {
        latencyNanos = Math.max(1, Math.max(nanos, latencyNanos - latencyNanos / LATENCY_MEMORY));
    }

    /** Returns the attempt in flight with this ID, or null. */
    Attempt attempt(long requestId) {
        return attempts.get(requestId);
    }
}
