package io.tenure.replica.history;

import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.storage.history.HistoryFile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** The slices of a node, complete or in progress. It counts their memory, and gives the place of an idle one to a new reader. */
final class Slices {
    static final int COUNT_MAX = 2;

    /** A client that is alive asks again at once. A pass that nobody has asked for during this time stops, and may be replaced. */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long IDLE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final class Held {
        final Pass pass;
        final long startNanos;
        long usedNanos;
        /** For this long after its last use, no other reader may replace it. */
        long protectedNanos = ABANDONED_NANOS;

        long countedBytes;

        Held(Pass pass, long now) {
            this.pass = pass;
            this.startNanos = now;
            this.usedNanos = now;
        }
    }

    private final ReadableFiles files;
    private final HistoryStage.Resources resources;
    private final List<Held> held = new ArrayList<>();

    Slices(ReadableFiles files, HistoryStage.Resources resources) {
        this.files = files;
        this.resources = resources;
    }

    /** Returns the pass whose slice has the requested page or will have it, or null. */
    Pass find(PastScanRequest request, long now) {
        for (Held each : held) {
            if (!each.pass.cursor.isBroken() && each.pass.slice.covers(request)) {
                each.usedNanos = now;
                if (each.pass.isComplete()) {
                    // Many readers want only one page, so others wait no longer than a new pass would take.
                    each.protectedNanos = Math.min(each.protectedNanos, now - each.startNanos);
                }
                return each.pass;
            }
        }
        return null;
    }

    /** Starts a pass, or returns null if other readers use all slices. */
    Pass start(long base, PastScanRequest request, long now) {
        if (held.size() == COUNT_MAX) {
            held.stream()
                    .filter(each -> now - each.usedNanos >= each.protectedNanos)
                    .min(Comparator.comparingLong(each -> each.usedNanos))
                    .ifPresent(each -> release(each.pass));
        }
        if (held.size() == COUNT_MAX) {
            return null;
        }
        Pass pass = new Pass(files, base, request, resources.sliceBytesMax());
        held.add(new Held(pass, now));
        return pass;
    }

    /** Advances each pass by one step, and returns whether any has read something. */
    boolean step(long now) {
        boolean hasRead = false;
        for (Held each : held) {
            if (!each.pass.isComplete() && !each.pass.cursor.isBroken() && now - each.usedNanos < ABANDONED_NANOS) {
                hasRead |= each.pass.step();
                count(each, each.pass.slice.bytes());
            }
        }
        releaseIf(each -> each.pass.cursor.isBroken() || now - each.usedNanos >= idleNanosMax(each.pass));
        return hasRead;
    }

    /** An incomplete pass has a file open, whose space compaction cannot free. */
    private long idleNanosMax(Pass pass) {
        return files.shared.isDiskShort() && !pass.isComplete() ? ABANDONED_NANOS : IDLE_NANOS_MAX;
    }

    void onDiscarded(HistoryFile.Id id) {
        held.forEach(each -> each.pass.cursor.onDiscarded(id));
    }

    void release(Pass pass) {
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
