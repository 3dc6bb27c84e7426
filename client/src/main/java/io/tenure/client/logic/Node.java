package io.tenure.client.logic;

import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.proto.ClientRequest.OperationCase;
import io.tenure.protocol.proto.HelloReply;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What the client knows of one address. What waits is kept in its order: it decides the order of resends. */
final class Node {
    enum State {
        IDLE,
        CONNECTING,
        CONNECTED
    }

    static final long NEVER = Long.MAX_VALUE;
    /**
     * Silence, at least, after which others are asked: longer than a healthy node ever pauses, and so short that the next leader,
     * elected after no less than 400 ms by default, is found as soon as it is there.
     */
    private static final long MUTE_NANOS_MIN = 250_000_000;
    /** Nothing was heard for so long that a firewall may have forgotten the connection. The common ones take minutes. */
    private static final long IDLE_NANOS_MIN = 5_000_000_000L;
    /** The same, in latencies. */
    private static final int MUTE_LATENCIES = 4;
    /** Answers after which a slow one hardly counts any more. */
    private static final int LATENCY_MEMORY = 8;

    final int position;
    final String address;

    /** From the node's handshake or the member list; -1 if it is unknown. */
    int id = -1;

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
    /** Meaningless while idle. */
    int connection;

    /** Time-outs of an attempt that the handshake was given so far. */
    int connectingAttempts;

    private long connectingSinceNanos;
    /** What the connection took, handshake included: some round trips. */
    private long connectedAfterNanos;
    /** When to give up connecting; for a connection, when to give it up unless something is heard. */
    long giveUpAtNanos = NEVER;

    /** When nothing will have been heard for so long that whoever waits should ask others. */
    long muteAtNanos = NEVER;

    /** When a connection that had been idle should have answered: maybe it is none any more. */
    long doubtAtNanos = NEVER;

    long lastHeardNanos = Long.MIN_VALUE;
    /** What an answer took of late at most, 0 if there was none on this connection. */
    private long latencyNanos;
    /** Failures since it last answered anything. */
    int failures;
    /** No connection is tried before. */
    long retryAtNanos = Long.MIN_VALUE;
    /** Silent time-outs since it last answered anything. */
    int suspicions;
    /** Hints to it are not followed before. */
    long suspectUntilNanos = Long.MIN_VALUE;
    /** The latest term of which somebody named it as the leader. */
    private long hintedTerm = -1;
    /** Why the last connection failed, or null. */
    String lastError;

    /** Whether the last connection failed before its handshake was complete. */
    boolean hasFailedToConnect;
    /** Why the last connection was denied, or null if it was not. */
    String denial;

    /** When the denied handshake began, or when an open connection was denied. */
    long deniedAtNanos;

    /** Smoothed; 0 until measured. */
    private long roundTripNanos;

    int keyBytesMax;
    int valueBytesMax;
    boolean runsScripts;

    boolean ordersMessages;

    /** Whether this connection has been kept open during its present silence, for the sake of scripts. */
    boolean isKeptForScripts;

    /** Unanswered requests on this connection, by their numbers, oldest first. */
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>();
    /** Those of them that wait for changes: that they are unanswered says nothing about the node. */
    private int polls;

    /** Operations meant for this very node that wait for the connection. */
    final Set<Operation> waiting = new LinkedHashSet<>();

    Node(int position, String address) {
        this.position = position;
        this.address = address;
    }

    /** When it may be chosen as the one to ask. */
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

    /** Somebody says that it leads that term. If that is news, what was held against it is of the past. */
    void hinted(long term) {
        if (term > hintedTerm) {
            hintedTerm = term;
            suspectUntilNanos = Long.MIN_VALUE;
            retryAtNanos = Long.MIN_VALUE;
        }
    }

    /** A round trip that the node answers at once was measured. */
    void measured(long nanos) {
        // A pause can only lengthen a sample, so a shorter one is believed at once.
        roundTripNanos =
                roundTripNanos == 0 || nanos < roundTripNanos ? Math.max(1, nanos) : (7 * roundTripNanos + nanos) / 8;
    }

    /** Of late; 0 if it was never measured. */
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

    /** A handshake uses the credentials from its start, however late its denial arrives. */
    void denied(long now, String reason) {
        denial = reason;
        deniedAtNanos = state == State.CONNECTING ? connectingSinceNanos : now;
    }

    void connected(long now, HelloReply hello) {
        state = State.CONNECTED;
        giveUpAtNanos = NEVER;
        suspectUntilNanos = Long.MIN_VALUE;
        connectedAfterNanos = now - connectingSinceNanos;
        lastHeardNanos = now;
        isKeptForScripts = false;
        latencyNanos = 0;
        identify(hello.getNodeId());
        keyBytesMax = hello.getKeyBytesMax();
        valueBytesMax = hello.getValueBytesMax();
        runsScripts = hello.getRunsScripts();
        ordersMessages = hello.getOrdersMessages();
        lastError = null;
        denial = null;
        hasFailedToConnect = false;
    }

    void sent(Attempt attempt, long silenceNanosMax) {
        polls += pollsIn(attempt);
        if (polls == 0 && attempts.isEmpty() && isIdle(attempt.sentAtNanos())) {
            long usual = latencyNanos > 0 ? latencyNanos : connectedAfterNanos;
            doubtAtNanos = attempt.sentAtNanos() + Math.max(MUTE_NANOS_MIN, MUTE_LATENCIES * usual);
        }
        attempts.put(attempt.requestId(), attempt);
        listen(attempt.sentAtNanos());
        if (giveUpAtNanos == NEVER) {
            giveUpAtNanos = attempt.sentAtNanos() + silenceNanosMax;
        }
    }

    /** An answer is waited for from now on, if none was before. */
    void listen(long now) {
        if (muteAtNanos == NEVER && attempts.size() > polls) {
            muteAtNanos = muteAtNanos(now);
        }
    }

    /** Whether the connection has had nothing to carry for long. */
    boolean isIdle(long now) {
        return state == State.CONNECTED && now - lastHeardNanos >= IDLE_NANOS_MIN;
    }

    /** Whether somebody wants to know how this very node is, and waits as long as it takes. */
    boolean isAskedItself() {
        return Stream.concat(waiting.stream(), attempts.values().stream().map(Attempt::operation))
                .anyMatch(operation -> operation.kind == OperationCase.STATUS && !operation.isProbe());
    }

    /** The last deadline of the scripts and published messages in flight, or {@link Long#MIN_VALUE} if there are none. */
    long lastScriptDeadlineNanos() {
        return attempts.values().stream()
                .map(Attempt::operation)
                .filter(operation -> operation.script != null || operation.publish != null)
                .mapToLong(operation -> operation.deadlineNanos)
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /** When its silence is to be judged. */
    long dueAtNanos() {
        return Math.min(giveUpAtNanos, Math.min(muteAtNanos, doubtAtNanos));
    }

    /** The client itself did not listen for so long. */
    void excuse(long nanos) {
        giveUpAtNanos = giveUpAtNanos == NEVER ? NEVER : giveUpAtNanos + nanos;
        muteAtNanos = muteAtNanos == NEVER ? NEVER : muteAtNanos + nanos;
        doubtAtNanos = doubtAtNanos == NEVER ? NEVER : doubtAtNanos + nanos;
    }

    /** Long after an answer should have come, by what answers took so far; never if there was none. */
    private long muteAtNanos(long now) {
        return latencyNanos == 0 ? NEVER : now + Math.max(MUTE_NANOS_MIN, MUTE_LATENCIES * latencyNanos);
    }

    /** All that may still be answered, oldest first. */
    List<Attempt> unanswered() {
        return List.copyOf(attempts.values());
    }

    /** Nobody waits for an answer to this any more. */
    void forget(Attempt attempt) {
        polls -= pollsIn(attempts.remove(attempt.requestId()));
    }

    private static int pollsIn(Attempt attempt) {
        return attempt != null && attempt.operation().kind == OperationCase.WATCH ? 1 : 0;
    }

    /** Takes the attempt that an answer belongs to; null if nobody waits for it any more. */
    Attempt answered(long now, long requestId, long silenceNanosMax) {
        Attempt attempt = attempts.remove(requestId);
        lastHeardNanos = now;
        isKeptForScripts = false;
        doubtAtNanos = NEVER;
        polls -= pollsIn(attempt);
        if (attempt != null && pollsIn(attempt) == 0) {
            long faded = latencyNanos - latencyNanos / LATENCY_MEMORY;
            latencyNanos = Math.max(1, Math.max(now - attempt.sentAtNanos(), faded));
        }
        giveUpAtNanos = attempts.isEmpty() ? NEVER : now + silenceNanosMax;
        muteAtNanos = attempts.size() == polls ? NEVER : muteAtNanos(now);
        failures = 0;
        suspicions = 0;
        suspectUntilNanos = Long.MIN_VALUE;
        return attempt;
    }

    void disconnected(String reason, long newRetryAtNanos) {
        state = State.IDLE;
        giveUpAtNanos = NEVER;
        muteAtNanos = NEVER;
        doubtAtNanos = NEVER;
        lastError = reason;
        retryAtNanos = newRetryAtNanos;
        attempts.clear();
        polls = 0;
        waiting.clear();
    }

    /** The node's name for a person. */
    String name() {
        return id < 0 ? address : "node " + id + " at " + address;
    }
}
