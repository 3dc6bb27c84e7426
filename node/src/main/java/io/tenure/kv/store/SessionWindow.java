package io.tenure.kv.store;

import io.tenure.model.request.Receipt;
import io.tenure.model.request.Receipts;
import io.tenure.model.snapshot.SessionRecord;
import java.util.List;

/**
 * A ring buffer of the log indexes of one session's most recent request numbers. The window never moves back, even on
 * truncation: a number that has left it stays "too old", or its retry would be taken for a new request. Numbers can
 * reach {@link Long#MAX_VALUE}, so loops count down from {@link #highest}.
 */
final class SessionWindow {
    private static final int INITIAL_SLOTS = 16;

    private final int window;
    private final long forgottenUpTo;
    /**
     * Request numbers up to this one may have been used even if they are not found, because the restored snapshot
     * omitted them.
     */
    private final long unknownUpTo;

    private long[] indexBySlot;

    /** The results of the requests, by slot. Null while all of them are {@link Receipt#CHANGED}. */
    private Receipts receipts;
    /** The hashes of the writes that this node has appended as the leader of its term, by slot. May be null. */
    private int[] hashes;

    /** Whether a snapshot shares the arrays. They are copied on write, so that starting a snapshot copies nothing. */
    private boolean isShared;

    private long highest;
    private long lastIndex;

    /**
     * Makes an empty window.
     *
     * @param forgottenUpTo an older window of the same session may have been evicted, with entries up to this index
     */
    SessionWindow(int window, long forgottenUpTo) {
        this(window, forgottenUpTo, 0);
    }

    /**
     * Restores a window from a snapshot, with as many indexes as fit. The snapshot's writer may have had a smaller
     * window, so numbers below those that it lists stay unknown.
     */
    SessionWindow(int window, SessionRecord record) {
        this(
                window,
                record.forgottenUpTo(),
                Math.max(0, record.highest() - record.indexes().size()));
        int count = Math.min(window, record.indexes().size());
        if (count > indexBySlot.length) {
            resize(Math.min(window, roundedUp(count)));
        }
        highest = record.highest();
        lastIndex = record.lastIndex();
        for (int below = 0; below < count; below++) {
            indexBySlot[slot(highest - below)] = record.indexes().get(below);
            keep(
                    highest - below,
                    record.receipts().isEmpty()
                            ? Receipt.CHANGED
                            : record.receipts().get(below));
        }
    }

    private SessionWindow(int window, long forgottenUpTo, long unknownUpTo) {
        this.window = window;
        this.forgottenUpTo = forgottenUpTo;
        this.unknownUpTo = unknownUpTo;
        this.indexBySlot = new long[Math.min(INITIAL_SLOTS, window)];
    }

    /**
     * Returns this session for a snapshot at {@code index}. Each request number that is not too old gets its log index,
     * or 0 if the snapshot does not include that request. Even a session with only zeros is needed, because its old
     * numbers must stay "too old".
     */
    SessionRecord record(long id, long index) {
        long knownCount = Math.min(window, highest - unknownUpTo);
        long[] shared = indexBySlot;
        long top = highest;
        isShared = true;
        List<Long> indexes = SessionRecord.listOf((int) knownCount, below -> {
            long at = below < shared.length ? shared[(int) ((top - below) % shared.length)] : 0;
            return at <= index ? at : 0;
        });
        Receipts kept = receipts;
        List<Receipt> knownReceipts = SessionRecord.listOf(
                kept == null ? 0 : indexes.size(),
                below -> indexes.get(below) == 0 ? Receipt.CHANGED : kept.get((int) ((top - below) % shared.length)));
        return new SessionRecord(
                id, Math.min(forgottenUpTo, index), highest, Math.min(lastIndex, index), indexes, knownReceipts);
    }

    /** Log index of the request, 0 if it is not in the window or was never appended. */
    long indexOf(long number) {
        return number > highest || hasLeft(number) || number <= highest - indexBySlot.length
                ? 0
                : indexBySlot[slot(number)];
    }

    /** Returns the result of a request that {@link #indexOf} has found. */
    Receipt receiptOf(long number) {
        return receipts == null ? Receipt.CHANGED : receipts.get(slot(number));
    }

    /** Returns the hash of a request that {@link #indexOf} has found, or {@link SessionTable#NO_HASH}. */
    int hashOf(long number) {
        return hashes == null ? SessionTable.NO_HASH : hashes[slot(number)];
    }

    void setHash(long number, int hash) {
        if (hashes == null) {
            hashes = new int[indexBySlot.length];
        }
        hashes[slot(number)] = hash;
    }

    void dropHashes() {
        hashes = null;
    }

    private void keep(long number, Receipt receipt) {
        if (hashes != null) {
            hashes[slot(number)] = SessionTable.NO_HASH;
        }
        if (receipts == null && receipt.kind() != Receipt.Kind.CHANGED) {
            receipts = new Receipts(indexBySlot.length);
        }
        if (receipts != null) {
            receipts.set(slot(number), receipt);
        }
    }

    /** Whether the request number is so old that failing to find it does not prove it unused. */
    boolean isTooOld(long number) {
        return number <= unknownUpTo || hasLeft(number);
    }

    private boolean hasLeft(long number) {
        return number <= highest - window;
    }

    /** Returns the index up to which an evicted, earlier window of this session may have had entries, or 0. */
    long forgottenUpTo() {
        return forgottenUpTo;
    }

    /** Returns the window's memory in longs, without the hashes, because all nodes must evict alike. */
    int slots() {
        return receipts == null ? indexBySlot.length : indexBySlot.length * 5 / 2;
    }

    long lastIndex() {
        return lastIndex;
    }

    void put(long number, long index, Receipt receipt) {
        unshare();
        lastIndex = Math.max(lastIndex, index);
        if (number > highest) {
            advance(number);
        }
        if (number > highest - indexBySlot.length) {
            indexBySlot[slot(number)] = index;
            keep(number, receipt);
        } else if (!hasLeft(number)) {
            resize(Math.min(window, roundedUp(highest - number + 1)));
            indexBySlot[slot(number)] = index;
            keep(number, receipt);
        }
    }

    /**
     * Removes a truncated request. It also lowers the last index to {@code logEnd}, or evicting this session would
     * needlessly expire sessions that are opened later.
     */
    void remove(long number, long index, long logEnd) {
        lastIndex = Math.min(lastIndex, logEnd);
        if (indexOf(number) == index) {
            unshare();
            indexBySlot[slot(number)] = 0;
        }
    }

    private void unshare() {
        if (isShared) {
            indexBySlot = indexBySlot.clone();
            receipts = receipts == null ? null : receipts.copy();
            isShared = false;
        }
    }

    /**
     * Raises the highest number. The ring grows if it would otherwise overwrite a number that is still in the window.
     */
    private void advance(long number) {
        long wanted = Math.min(window, number - oldestHeld() + 1);
        if (wanted > indexBySlot.length) {
            resize(Math.min(window, roundedUp(wanted)));
        }
        long cleared = Math.min(number - highest, indexBySlot.length);
        for (long below = 0; below < cleared; below++) {
            indexBySlot[slot(number - below)] = 0;
        }
        highest = number;
    }

    /** Returns the lowest request number that has a log index in the ring, or {@code highest + 1} if none has. */
    private long oldestHeld() {
        for (long below = Math.min(indexBySlot.length, highest) - 1; below >= 0; below--) {
            if (indexBySlot[slot(highest - below)] != 0) {
                return highest - below;
            }
        }
        return highest + 1;
    }

    private void resize(int slots) {
        long[] old = indexBySlot;
        int oldLength = old.length;
        indexBySlot = new long[slots];
        int[] oldHashes = hashes;
        hashes = null;
        Receipts oldReceipts = receipts;
        receipts = oldReceipts == null ? null : new Receipts(slots);
        for (long below = 0; below < Math.min(oldLength, highest); below++) {
            long number = highest - below;
            indexBySlot[slot(number)] = old[(int) (number % oldLength)];
            if (oldReceipts != null) {
                keep(number, oldReceipts.get((int) (number % oldLength)));
            }
            if (oldHashes != null) {
                setHash(number, oldHashes[(int) (number % oldLength)]);
            }
        }
    }

    private static int roundedUp(long slots) {
        return (int) Math.min(
                Integer.MAX_VALUE, Math.max(INITIAL_SLOTS, Long.highestOneBit(Math.max(1, slots - 1)) * 2));
    }

    private int slot(long number) {
        return (int) (number % indexBySlot.length);
    }
}
