package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import java.util.concurrent.TimeUnit;

/**
 * What a repairing node knows about one peer: its response time, and its response to the current request. Confined to
 * the repair stage's thread.
 */
final class RepairPeer {
    /** The timeout for a fast peer, and for the first request. */
    private static final long TIMEOUT_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);

    /** The limit to which the timeout grows while a peer does not respond. */
    private static final long TIMEOUT_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** The timeout is this multiple of the last round-trip time. */
    private static final int ROUND_TRIPS = 4;

    final int id;
    private long timeoutNanos = TIMEOUT_NANOS_MIN;
    private boolean waiting;
    private int unanswered;
    /**
     * The requests sent since the last response. Unlike {@link #unanswered}, this excludes attempts that could not be
     * sent.
     */
    private int sent;

    private long askedNanos;
    private RepairMessage.Reply refusal;
    private boolean lacksEntries;
    private long refusedNanos;

    /** The commit index that the peer last reported, or -1. */
    private long committed = -1;

    private boolean isIntact;

    RepairPeer(int id) {
        this.id = id;
    }

    void onAsked(long now) {
        unanswered++;
        sent++;
        askedNanos = now;
        waiting = true;
    }

    /** Records that a request could not be sent. */
    void onUnreachable(long now) {
        unanswered++;
        askedNanos = now;
        waiting = false;
    }

    /** Doubles the timeout after it has expired. A late response is still accepted. */
    void onTimeout() {
        waiting = false;
        timeoutNanos = Math.min(2 * timeoutNanos, TIMEOUT_NANOS_MAX);
    }

    /**
     * Adapts the timeout to the round-trip time, unless retries make it unclear which request was answered (Karn's
     * algorithm).
     */
    void onReply(long now) {
        if (sent == 1) {
            long tookNanos = Math.min(now - askedNanos, TIMEOUT_NANOS_MAX);
            timeoutNanos = Math.max(TIMEOUT_NANOS_MIN, Math.min(ROUND_TRIPS * tookNanos, TIMEOUT_NANOS_MAX));
        }
        unanswered = 0;
        sent = 0;
        waiting = false;
    }

    void stopWaiting() {
        waiting = false;
    }

    boolean isWaiting() {
        return waiting;
    }

    /** Returns when the current request times out. */
    long dueNanos() {
        return askedNanos + timeoutNanos;
    }

    long timeoutNanos() {
        return timeoutNanos;
    }

    /** Returns the number of requests attempted since the last response. */
    int unanswered() {
        return unanswered;
    }

    /** Records that the peer cannot provide the entries from {@code firstIndex} on, or a snapshot if that is 0. */
    void onRefusal(RepairMessage.Reply reply, long firstIndex, long now) {
        refusal = reply;
        lacksEntries = reply.log().at(firstIndex) == null;
        refusedNanos = now;
    }

    boolean hasRefusedAfter(long nanos) {
        return refusal != null && refusedNanos - nanos > 0;
    }

    void clearRefusal() {
        refusal = null;
    }

    /** Whether the peer has reported that it does not have the requested entries. */
    boolean lacksEntries() {
        return refusal != null && lacksEntries;
    }

    /**
     * Returns the first index to request. If a healthy peer's log ends before the corrupt entry, that is the peer's
     * commit index: a conflict there proves that the corrupt entry was never committed.
     */
    long firstIndexToAsk(long firstWanted) {
        boolean endsBefore = refusal != null
                && lacksEntries
                && !refusal.copy().repairing()
                && refusal.commitIndex() > 0
                && refusal.commitIndex() < firstWanted;
        return endsBefore ? refusal.commitIndex() : firstWanted;
    }

    /**
     * Returns the index that the peer must read to show that its files are intact: its commit index, once that is
     * known.
     */
    long indexToShow(long lastHere) {
        return committed > 0 ? committed : lastHere;
    }

    /**
     * Evaluates a response to the health check. The peer counts as intact if it is neither repairing nor rejoining, and
     * has just read its last committed entry from disk, has that entry in its snapshot, or has committed nothing.
     */
    void onHealthReply(RepairMessage.Reply reply) {
        long shown = reply.log().firstIndex();
        boolean isShown = reply.log().at(shown) != null || reply.copy().snapshotIndex() >= shown;
        boolean isLast = shown == committed || shown >= reply.commitIndex();
        boolean takesPart = !reply.copy().repairing() && !reply.copy().damaged();
        committed = reply.commitIndex();
        isIntact = takesPart && (committed == 0 || (isShown && isLast));
    }

    /** Whether the peer has shown, in this round of requests, that its files are intact. */
    boolean isIntact() {
        return isIntact;
    }

    void clearIntact() {
        isIntact = false;
    }

    /** Returns the response in which the peer could not provide the missing data, or null. */
    RepairMessage.Reply refusal() {
        return refusal;
    }
}
