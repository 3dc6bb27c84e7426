package io.tenure.storage.repair;

import io.tenure.cluster.RepairMessage;
import java.util.concurrent.TimeUnit;

/**
 * What a repairing node knows about one peer: its response time, and its response to the current request. Confined to
 * the repair stage's thread.
 */
final class RepairPeer {
    /** Patience with a peer whose answers are fast, or that has never answered. */
    private static final long PATIENCE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(200);

    /** Patience with a peer that does not answer. */
    private static final long PATIENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    /** An answer may take so many times as long as the last one. */
    private static final int ROUND_TRIPS = 4;

    final int id;
    private long patienceNanos = PATIENCE_NANOS_MIN;
    private boolean waiting;
    private int unanswered;
    /** Requests since its last answer that were sent to it. */
    private int sent;

    private long askedNanos;
    private RepairMessage.Reply refusal;
    private boolean lacksEntries;
    private long refusedNanos;

    /** Its commit index, as it told last; -1 if it has not. */
    private long committed = -1;

    private boolean goesOn;

    RepairPeer(int id) {
        this.id = id;
    }

    /** It has been asked just now. */
    void onAsked(long now) {
        unanswered++;
        sent++;
        askedNanos = now;
        waiting = true;
    }

    /** It could not even be asked. */
    void onUnreachable(long now) {
        unanswered++;
        askedNanos = now;
        waiting = false;
    }

    /** Patience is over; the next time it is longer. An answer that comes late is as good as another one. */
    void onOverdue() {
        waiting = false;
        patienceNanos = Math.min(2 * patienceNanos, PATIENCE_NANOS_MAX);
    }

    /**
     * It has answered something. How long that took can be told only if it was asked once: otherwise patience stays as it
     * grew (Karn's algorithm).
     */
    void onReply(long now) {
        if (sent == 1) {
            long tookNanos = Math.min(now - askedNanos, PATIENCE_NANOS_MAX);
            patienceNanos = Math.max(PATIENCE_NANOS_MIN, Math.min(ROUND_TRIPS * tookNanos, PATIENCE_NANOS_MAX));
        }
        unanswered = 0;
        sent = 0;
        waiting = false;
    }

    /** Another one is asked. */
    void stopWaiting() {
        waiting = false;
    }

    /** Whether an answer is waited for. */
    boolean isWaiting() {
        return waiting;
    }

    /** Until when an answer is waited for. */
    long dueNanos() {
        return askedNanos + patienceNanos;
    }

    long patienceNanos() {
        return patienceNanos;
    }

    /** Requests since its last answer. */
    int unanswered() {
        return unanswered;
    }

    /**
     * It can't give what is wanted.
     *
     * @param firstIndex of the entries that are wanted, or 0
     */
    void onRefusal(RepairMessage.Reply reply, long firstIndex, long now) {
        refusal = reply;
        lacksEntries = reply.log().at(firstIndex) == null;
        refusedNanos = now;
    }

    /** Whether it has said so after that time. */
    boolean hasRefusedAfter(long nanos) {
        return refusal != null && refusedNanos - nanos > 0;
    }

    /** Something else is wanted now. */
    void forgetRefusal() {
        refusal = null;
    }

    /** Whether it has said that it has no entries where they are wanted. */
    boolean lacksEntries() {
        return refusal != null && lacksEntries;
    }

    /**
     * From where on to ask it for entries. If the log of one that serves ended before, from its last committed one: whether that stands
     * here, too, tells whether what is damaged here was ever committed.
     */
    long firstIndexToAsk(long firstWanted) {
        boolean endsBefore = refusal != null
                && lacksEntries
                && !refusal.copy().repairing()
                && refusal.commitIndex() > 0
                && refusal.commitIndex() < firstWanted;
        return endsBefore ? refusal.commitIndex() : firstWanted;
    }

    /** Which entry it is to show, to prove that its files are whole: its last committed one, once that is known. */
    long indexToShow(long lastHere) {
        return committed > 0 ? committed : lastHere;
    }

    /**
     * It has answered how it stands. It goes on with whole files if it takes part, has forgotten nothing, and has just read the entry
     * from its disk that it had told to be its last committed one.
     */
    void onWord(RepairMessage.Reply reply) {
        long shown = reply.log().firstIndex();
        boolean isShown = reply.log().at(shown) != null || reply.copy().snapshotIndex() >= shown;
        boolean isLast = shown == committed || shown >= reply.commitIndex();
        boolean takesPart = !reply.copy().repairing() && !reply.copy().damaged();
        committed = reply.commitIndex();
        goesOn = takesPart && (committed == 0 || (isShown && isLast));
    }

    /** Whether it has shown in this round that it goes on with whole files. */
    boolean goesOn() {
        return goesOn;
    }

    /** It is to show that again. */
    void forgetThatItGoesOn() {
        goesOn = false;
    }

    /** Its last word on what is wanted, null if it has not said that it can't give it. */
    RepairMessage.Reply refusal() {
        return refusal;
    }
}
