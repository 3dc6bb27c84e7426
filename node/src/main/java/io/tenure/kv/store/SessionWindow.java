package io.tenure.kv.store;

import io.tenure.model.request.Receipt;
import io.tenure.model.request.Receipts;
import io.tenure.model.snapshot.SessionRecord;
import java.util.List;

/**
 * A ring buffer of the log indexes of one session's most recent request numbers. The window never moves back, even on
 * truncation: a number that has left it stays "too old", or its retry would be taken for a new request. Numbers can
 * reach {@link Long#MAX_VALUE}, so loops count down from {@link #highest}.
 *
 * <p>The ring reaches back only to the oldest number that it holds. A lower number is unused, unless it is too old.
 */
final class SessionWindow {
    /** The {@link #trimIndex} of a ring that cannot shrink. */
    static final long NO_TRIM = Long.MAX_VALUE;

    private static final int INITIAL_SLOTS = 16;

    private final int window;
    private final long forgottenUpTo;
    /**
     * Request numbers up to this one may have been used even if they are not found, because the restored snapshot
     * omitted them, or a trim dropped them. It never falls, and never exceeds {@link #highest}.
     */
    private long unknownUpTo;

    private long[] indexBySlot;

    /** The results of the requests, by slot. Null while all of them are {@link Receipt#CHANGED}. */
    private Receipts receipts;
    /** The hashes of the writes that this node has appended as the leader of its term, by slot. May be null. */
    private int[] hashes;

    /** Whether a snapshot shares the arrays. They are copied on write, so that starting a snapshot copies nothing. */
    private boolean isShared;

    private long highest;
    private long lastIndex;

    /** The next trim keeps the numbers above this one, which fill between 2/8 and 3/8 of the ring. */
    private long keptAbove;
    /** The highest used number that the next trim forgets, or 0. */
    private long trimNumber;
    /** The highest log index that the next trim forgets, or 0. A truncation may leave both too high. */
    private long trimIndex;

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
        while (count > 0 && record.indexes().get(count - 1) == 0) {
            count--;
        }
        if (count > indexBySlot.length) {
            growTo(count);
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
        planTrim();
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
     *
     * @param spareSlots the memory that a reader may need for the unused numbers below the ring. Those that do not fit
     *     become too old for that reader.
     */
    SessionRecord record(long id, long index, long spareSlots) {
        long knownCount = Math.min(knownCount(), indexBySlot.length + spareSlots / slotsOf(2) * 2);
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

    private int knownCount() {
        return (int) Math.min(window, highest - unknownUpTo);
    }

    boolean hasUnusedBelowRing() {
        return knownCount() > indexBySlot.length;
    }

    /** Returns the memory, in longs, that the reader of a {@link #record} without spare slots needs. */
    int recordSlots() {
        return slotsOf(Math.min(knownCount(), indexBySlot.length));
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

    /** Returns the window's memory in longs, without the hashes, which have their own share of the heap. */
    int slots() {
        return slotsOf(indexBySlot.length);
    }

    private int slotsOf(int numbers) {
        return receipts == null ? numbers : numbers * 5 / 2;
    }

    long lastIndex() {
        return lastIndex;
    }

    void put(long number, long index, Receipt receipt) {
        unshare();
        lastIndex = Math.max(lastIndex, index);
        if (hasLeft(number)) {
            return;
        }
        int lengthBefore = indexBySlot.length;
        if (number > highest) {
            advance(number);
        } else if (number <= highest - lengthBefore) {
            growTo(highest - number + 1);
        }
        indexBySlot[slot(number)] = index;
        keep(number, receipt);
        if (indexBySlot.length != lengthBefore || highest - lengthBefore * 3L / 8 > keptAbove) {
            planTrim();
        } else if (number <= keptAbove) {
            addToTrim(number, index);
        }
    }

    /** Returns the log index of the newest request that {@link #trim} would forget, 0 for none, or {@link #NO_TRIM}. */
    long trimIndex() {
        return indexBySlot.length > INITIAL_SLOTS ? trimIndex : NO_TRIM;
    }

    /**
     * Halves the ring, and forgets its lowest numbers. Some slots stay free, or the next write would double it again.
     */
    void trim() {
        unknownUpTo = Math.max(unknownUpTo, trimNumber);
        resize(Math.max(INITIAL_SLOTS, indexBySlot.length / 2), highest - keptAbove);
        planTrim();
    }

    /** Reads every slot that a trim would drop, because numbers arrive in any order, and some never do. */
    private void planTrim() {
        int kept = indexBySlot.length / 4;
        keptAbove = highest - kept;
        trimNumber = 0;
        trimIndex = 0;
        int slot = Math.floorMod(keptAbove, indexBySlot.length);
        for (int below = kept; below < indexBySlot.length; below++) {
            if (indexBySlot[slot] != 0) {
                addToTrim(highest - below, indexBySlot[slot]);
            }
            slot = (slot == 0 ? indexBySlot.length : slot) - 1;
        }
    }

    private void addToTrim(long number, long index) {
        trimNumber = Math.max(trimNumber, number);
        trimIndex = Math.max(trimIndex, index);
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
        long lastOverwritten = Math.min(highest, number - indexBySlot.length);
        long lastAbsent = Math.max(0, Math.max(highest - indexBySlot.length, number - window));
        for (long oldest = lastAbsent + 1; oldest <= lastOverwritten; oldest++) {
            if (indexBySlot[slot(oldest)] != 0) {
                growTo(number - oldest + 1);
                break;
            }
        }
        long cleared = Math.min(number - highest, indexBySlot.length);
        for (long below = 0; below < cleared; below++) {
            indexBySlot[slot(number - below)] = 0;
        }
        highest = number;
    }

    private void growTo(long numbers) {
        resize(Math.min(window, roundedUp(numbers)), indexBySlot.length);
    }

    /** Copies the {@code kept} highest numbers into new arrays. A snapshot may still read the old ones. */
    private void resize(int slots, long kept) {
        long[] old = indexBySlot;
        int oldLength = old.length;
        indexBySlot = new long[slots];
        int[] oldHashes = hashes;
        hashes = null;
        Receipts oldReceipts = receipts;
        receipts = oldReceipts == null ? null : new Receipts(slots);
        for (long below = 0; below < Math.min(kept, highest); below++) {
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
