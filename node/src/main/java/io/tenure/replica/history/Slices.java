package io.tenure.replica.history;

import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.storage.history.HistoryFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Holds the key ranges that were or are being rebuilt at a past revision (slices). It counts their memory, and evicts
 * an idle slice for a new reader.
 */
final class Slices {
    static final int COUNT_MAX = 2;

    /**
     * A replay that no client has polled for this long stops, and may be evicted. A live client polls again at once.
     */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final class Held {
        final Pass<Slice> pass;
        final long startNanos;
        long usedNanos;
        /** For this long after its last use, the slice cannot be evicted for another reader. */
        long protectedNanos = ABANDONED_NANOS;

        long countedBytes;

        Held(Pass<Slice> pass, long now) {
            this.pass = pass;
            this.startNanos = now;
            this.usedNanos = now;
        }
    }

    private final ReadableFiles files;
    private final HistoryStage.Resources resources;
    private final List<Held> held = new ArrayList<>();

    /** A snapshot without a record of a deletion. Further replays need not read it beyond their keys. */
    private long baseWithoutDeletion;

    private boolean isLoanWanted;
    private long lentBytes;

    Slices(ReadableFiles files, HistoryStage.Resources resources) {
        this.files = files;
        this.resources = resources;
    }

    /** Returns the replay that has produced or will produce the requested page, or null. */
    Pass<Slice> find(PastScanRequest request, long now) {
        for (Held each : held) {
            if (!each.pass.cursor.isBroken() && each.pass.target.covers(request)) {
                each.usedNanos = now;
                if (each.pass.isComplete()) {
                    // Many readers want only one page, so protect a finished slice from eviction no longer than it took
                    // to build.
                    each.protectedNanos = Math.min(each.protectedNanos, now - each.startNanos);
                }
                return each.pass;
            }
        }
        return null;
    }

    /** Starts a replay up to the requested revision, or returns null if other readers occupy all slices. */
    Pass<Slice> start(long base, PastScanRequest request, StorageFormat format, long now) {
        if (!makeRoom(isLoanWanted ? COUNT_MAX - 1 : COUNT_MAX, now)) {
            return null;
        }
        Pass<Slice> pass = new Pass<>(
                files, base, new Slice(request, format, resources.sliceBytesMax()), base != baseWithoutDeletion);
        held.add(new Held(pass, now));
        return pass;
    }

    /** Evicts idle slices until fewer than so many are held, and returns whether that has succeeded. */
    private boolean makeRoom(int countMax, long now) {
        held.stream()
                .filter(each -> now - each.usedNanos >= each.protectedNanos)
                .sorted(Comparator.comparingLong(each -> each.usedNanos))
                .limit(Math.max(0, held.size() - countMax + 1))
                .toList()
                .forEach(each -> release(each.pass));
        return held.size() < countMax;
    }

    /** Takes one slice for the watches. If all are in use, it returns false, and no scan gets the next free one. */
    boolean tryLend(long now) {
        isLoanWanted = true;
        return makeRoom(COUNT_MAX, now);
    }

    long bytesMax() {
        return resources.sliceBytesMax();
    }

    void countLent(long bytes) {
        if (bytes != lentBytes) {
            resources.memory().accept(bytes - lentBytes);
            lentBytes = bytes;
        }
    }

    void endLoan() {
        countLent(0);
        isLoanWanted = false;
    }

    /** Advances each replay by one step, and returns whether any has read something. */
    boolean step(long now) {
        boolean hasRead = false;
        for (Held each : held) {
            if (!each.pass.isComplete() && !each.pass.cursor.isBroken() && now - each.usedNanos < ABANDONED_NANOS) {
                hasRead |= each.pass.step();
                count(each, each.pass.target.bytes());
                if (each.pass.hasRuledOutDeletion()) {
                    baseWithoutDeletion = each.pass.base;
                }
            }
        }
        releaseIf(each -> each.pass.cursor.isBroken() || now - each.usedNanos >= idleNanosMax(each.pass));
        return hasRead;
    }

    /**
     * Returns how long an unused replay is kept. On a nearly full disk an unfinished replay ends sooner, because its
     * open file pins space.
     */
    private long idleNanosMax(Pass<Slice> pass) {
        return files.shared.isDiskShort() && !pass.isComplete() ? ABANDONED_NANOS : IDLE_NANOS_MAX;
    }

    void onDiscarded(HistoryFile.Id id) {
        held.forEach(each -> each.pass.cursor.onDiscarded(id));
    }

    void release(Pass<Slice> pass) {
        releaseIf(each -> each.pass.equals(pass));
    }

    void close() {
        releaseIf(each -> true);
    }

    private void releaseIf(Predicate<Held> condition) {
        for (Held each : List.copyOf(held)) {
            if (condition.test(each)) {
                each.pass.cursor.close();
                count(each, 0);
                held.remove(each);
            }
        }
    }

    private void count(Held slice, long bytes) {
        resources.memory().accept(bytes - slice.countedBytes);
        slice.countedBytes = bytes;
    }
}
