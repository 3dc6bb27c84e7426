package io.tenure.client.logic;

import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.HelloReply;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The client's state for one address. Pending requests keep their order, so that they are retried in that order. */
final class Node {
    enum State {
        IDLE,
        CONNECTING,
        CONNECTED
    }

    static final long NEVER = Long.MAX_VALUE;
    /**
     * The shortest silence after which other nodes are tried. It exceeds a healthy node's pauses, and is below the
     * default election timeout of 400 ms, so that the next leader is found as soon as it is elected.
     */
    static final long SILENCE_NANOS_MIN = 250_000_000;
    /** The silence after which other nodes are tried, in multiples of the recent latency. */
    private static final int SILENCE_LATENCIES = 4;
    /** The latency estimate decays by 1/8 with each reply. */
    private static final int LATENCY_MEMORY = 8;

    final int position;
    final String address;

    /** The node's ID, from its handshake or the member list; -1 if it is unknown. */
    int id = -1;

    /** The random ID of the node's process, from its last handshake. */
    long bootId;

    /** The random ID of the node's data directory, from its last handshake; 0 if it is unknown. */
    private long incarnation;

    /** Whether the user gave this address. */
    boolean isGiven;
    /** Whether the address no longer leads to a member, so that it is never chosen for a request. */
    boolean isRetired;

    /** What the node has stated about its cluster. Valid while it is connected. */
    ClusterIdentity cluster;
    /** Whether the address has ever led to the client's chosen cluster. */
    boolean hasBelonged;
    /** A warning if the address last led to another cluster, or null. */
    String foreign;

    /** While connecting: whether the host has accepted the connection, so that only the handshake is missing. */
    boolean isReached;

    State state = State.IDLE;
    /** The connection's number, which is valid unless the state is IDLE. */
    int connection;

    /** How many attempt timeouts the current handshake has been allowed. */
    int connectingAttempts;

    private long connectingSinceNanos;
    /** How long connecting took, including the handshake, which is several round trips. */
    private long connectedAfterNanos;
    /** When to abandon the handshake, or an open connection on which no bytes arrive. */
    long giveUpAtNanos = NEVER;

    /** When to retry pending requests on other nodes, unless a reply arrives first. */
    long silentAtNanos = NEVER;

    /** When to replace a previously idle connection, unless its first request gets a reply. */
    long replaceAtNanos = NEVER;

    /** When the handshake or an operation last got its reply. */
    long lastHeardNanos = Long.MIN_VALUE;
    /** When anything last arrived, even a part of a reply. */
    long lastBytesNanos = Long.MIN_VALUE;
    /** The number of the unanswered request of {@link Delivery#askForStatus}, or 0. */
    long questionId;

    WritesInFlight writes = new WritesInFlight(this);

    /** The highest recent latency, or 0 before the first reply on this connection. */
    private long latencyNanos;
    /** Connection failures since the node's last reply. */
    int failures;
    /** The earliest time to reconnect. */
    long retryAtNanos = Long.MIN_VALUE;
    /** Timeouts since the node's last reply. */
    int suspicions;
    /**
     * Until this time the node is suspected to be down, and is not tried unless a hint names it as leader of a new
     * term.
     */
    long suspectUntilNanos = Long.MIN_VALUE;
    /** The latest term for which a hint has named this node as the leader. */
    long hintedTerm = -1;
    /** Why the last connection failed, or null. */
    String lastError;

    /** Whether the last connection failed before its handshake was complete. */
    boolean hasFailedToConnect;
    /** Why the last connection was denied, or null if it was not. */
    String denial;

    /** When the denied handshake began, or when an open connection was denied. */
    long deniedAtNanos;

    /** The smoothed round-trip time, or 0 until it is measured. */
    private long roundTripNanos;

    int keyBytesMax;
    int valueBytesMax;
    boolean runsScripts;

    boolean ordersMessages;
    int batchWritesMax;
    boolean batchesCallers;
    boolean commitsEarly;
    boolean sendsKeepalives;
    private boolean awaitsApplied;

    /** How much the timeout of this unresponsive connection has been extended for what is in flight. */
    long extendedNanos;

    /** Unanswered requests on this connection, by their numbers, oldest first. */
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>();
    /** How many of {@link #attempts} are long polls of watches, whose lack of a reply is normal. */
    private int polls;

    /** Operations for this particular node that wait for its connection. */
    final Set<Operation> waiting = new LinkedHashSet<>();

    Node(int position, String address) {
        this.position = position;
        this.address = address;
    }

    /** Returns the earliest time at which the node may be chosen for a request. */
    long availableAtNanos() {
        if (isRetired) {
            return NEVER;
        }
        return state == State.IDLE ? Math.max(retryAtNanos, suspectUntilNanos) : suspectUntilNanos;
    }

    /** Sets the ID. If another node has taken over the address, the round-trip time of its predecessor is discarded. */
    void identify(int newId) {
        if (id != newId) {
            id = newId;
            roundTripNanos = 0;
        }
    }

    /** Whether a request other than a watch is in flight. */
    boolean owesResponse() {
        return attempts.size() > polls;
    }

    /**
     * Handles another node's hint that this node leads {@code term}. If the term is new, this node may be tried again
     * at once.
     */
    void hinted(long term) {
        if (term > hintedTerm) {
            hintedTerm = term;
            suspectUntilNanos = Long.MIN_VALUE;
            retryAtNanos = Long.MIN_VALUE;
        }
    }

    /** Records the round-trip time of a status request, to which a node replies immediately. */
    void measured(long nanos) {
        // A pause can only lengthen a sample, so a sample below the estimate replaces it at once.
        roundTripNanos =
                roundTripNanos == 0 || nanos < roundTripNanos ? Math.max(1, nanos) : (7 * roundTripNanos + nanos) / 8;
    }

    /** Returns the recent round-trip time, or 0 if unmeasured. */
    long roundTripNanos() {
        return roundTripNanos;
    }

    void connecting(long now, int newConnection, long newGiveUpAtNanos) {
        state = State.CONNECTING;
        connectingSinceNanos = now;
        connectingAttempts = 1;
        isReached = false;
        connection = newConnection;
        giveUpAtNanos = newGiveUpAtNanos;
    }

    /** Returns when the backoff after a failure begins. The wait for a host that never responded is part of it. */
    long backoffFromNanos(long now) {
        return state == State.CONNECTING && !isReached ? connectingSinceNanos : now;
    }

    /**
     * Records that the credentials were rejected. A rejected handshake is dated from its start, when the credentials
     * were read.
     */
    void denied(long now, String reason) {
        denial = reason;
        deniedAtNanos = state == State.CONNECTING ? connectingSinceNanos : now;
    }

    boolean hasNewDataDirectory(HelloReply hello) {
        return incarnation != 0 && incarnation != hello.getIncarnation();
    }

    void connected(long now, HelloReply hello) {
        state = State.CONNECTED;
        giveUpAtNanos = NEVER;
        suspectUntilNanos = Long.MIN_VALUE;
        connectedAfterNanos = now - connectingSinceNanos;
        lastHeardNanos = now;
        lastBytesNanos = now;
        extendedNanos = 0;
        latencyNanos = 0;
        identify(hello.getNodeId());
        bootId = hello.getBootId();
        incarnation = hello.getIncarnation();
        keyBytesMax = hello.getKeyBytesMax();
        valueBytesMax = hello.getValueBytesMax();
        runsScripts = hello.getRunsScripts();
        ordersMessages = hello.getOrdersMessages();
        batchWritesMax = Math.min(Limits.BATCH_WRITES_MAX, hello.getBatchWritesMax());
        batchesCallers = hello.getBatchesCallers();
        sendsKeepalives = hello.getSendsKeepalives();
        commitsEarly = hello.getEarlyCommit();
        awaitsApplied = hello.getAwaitsApplied();
        lastError = null;
        denial = null;
        hasFailedToConnect = false;
    }

    void sent(Attempt attempt, long silenceNanosMax, boolean wasIdle) {
        polls += pollsIn(attempt);
        if (polls == 0 && attempts.isEmpty() && wasIdle) {
            long usual = latencyNanos > 0 ? latencyNanos : connectedAfterNanos;
            replaceAtNanos = attempt.sentAtNanos() + Math.max(SILENCE_NANOS_MIN, SILENCE_LATENCIES * usual);
        }
        attempts.put(attempt.requestId(), attempt);
        if (attempt.operation().isPaced()) {
            writes.onSent(attempt);
        }
        listen(attempt.sentAtNanos());
        expectBytes(attempt.sentAtNanos(), silenceNanosMax);
    }

    /** Starts the connection's timeout, unless it is running. */
    void expectBytes(long now, long silenceNanosMax) {
        if (giveUpAtNanos == NEVER) {
            giveUpAtNanos = now + silenceNanosMax;
        }
    }

    /** Records that the connection works, which does not show that its node can serve requests. */
    void onBytes(long now, long silenceNanosMax) {
        lastBytesNanos = now;
        extendedNanos = 0;
        replaceAtNanos = NEVER;
        giveUpAtNanos = attempts.isEmpty() && questionId == 0 ? NEVER : now + silenceNanosMax;
    }

    /**
     * Returns when unanswered writes should trigger status requests to find the leader. A few small writes never do,
     * because their retries find it.
     */
    long stalledAtNanos(long attemptTimeoutNanos) {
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
        return roundTripNanos > 0 ? roundTripNanos : connectedAfterNanos / 2;
    }

    /** Whether the user is waiting for this node's status, which no other node can supply. */
    boolean hasUserStatusRequest() {
        return Stream.concat(waiting.stream(), attempts.values().stream().map(Attempt::operation))
                .anyMatch(operation -> operation.kind == OperationCase.STATUS && !operation.isProbe());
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

    /** Returns when the node's next timer is due. */
    long dueAtNanos() {
        return Math.min(giveUpAtNanos, Math.min(silentAtNanos, replaceAtNanos));
    }

    /** Postpones the timers, because the client itself was paused. */
    void postponeTimers(long nanos) {
        giveUpAtNanos = giveUpAtNanos == NEVER ? NEVER : giveUpAtNanos + nanos;
        silentAtNanos = silentAtNanos == NEVER ? NEVER : silentAtNanos + nanos;
        replaceAtNanos = replaceAtNanos == NEVER ? NEVER : replaceAtNanos + nanos;
    }

    /** Returns when a reply will be long overdue, based on recent latency, or {@link #NEVER} if there is no sample. */
    private long silentAtNanos(long now) {
        return latencyNanos == 0 ? NEVER : now + Math.max(SILENCE_NANOS_MIN, SILENCE_LATENCIES * latencyNanos);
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
    Attempt onReply(long now, long requestId, ClientReply reply, long silenceNanosMax) {
        Attempt attempt = attempts.remove(requestId);
        lastHeardNanos = now;
        onBytes(now, silenceNanosMax);
        if (attempt == null) {
            writes.onLateReply(now, requestId, reply);
        } else if (attempt.operation().isPaced()) {
            writes.onAnswered(now, attempt, reply);
        }
        polls -= pollsIn(attempt);
        if (attempt != null && pollsIn(attempt) == 0) {
            recordLatency(now - attempt.sentAtNanos());
        }
        silentAtNanos = attempts.size() == polls ? NEVER : silentAtNanos(now);
        failures = 0;
        suspicions = 0;
        suspectUntilNanos = Long.MIN_VALUE;
        return attempt;
    }

    void recordLatency(long nanos) {
        latencyNanos = Math.max(1, Math.max(nanos, latencyNanos - latencyNanos / LATENCY_MEMORY));
    }

    /** Returns the attempt in flight with this ID, or null. */
    Attempt attempt(long requestId) {
        return attempts.get(requestId);
    }

    /** Whether the node can be asked now to confirm provisional responses. */
    boolean canConfirm() {
        return state == State.CONNECTED && awaitsApplied;
    }

    void disconnected(String reason, long newRetryAtNanos) {
        state = State.IDLE;
        giveUpAtNanos = NEVER;
        silentAtNanos = NEVER;
        replaceAtNanos = NEVER;
        lastError = reason;
        retryAtNanos = newRetryAtNanos;
        attempts.clear();
        writes = new WritesInFlight(this);
        questionId = 0;
        polls = 0;
        waiting.clear();
    }

    String name() {
        return id < 0 ? address : "node " + id + " at " + address;
    }
}
