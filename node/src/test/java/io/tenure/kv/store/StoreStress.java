package io.tenure.kv.store;

import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs a writer, several readers and a snapshot reader concurrently. In round r, the writer sets the first r *
 * {@link #STEP} keys to r. An index therefore determines each key's minimum value for a read, and its exact value in a
 * snapshot. Meanwhile the table grows, slabs are compacted, and their numbers are reused.
 */
final class StoreStress {
    private static final int STEP = 50;
    private static final int ROUNDS = 120;
    private static final int READERS = 3;
    private static final int SECONDS_MAX = 300;
    private static final long LAST = indexBefore(ROUNDS + 1);

    private final StateMachine store = new StateMachine();
    private final AtomicReference<PendingSnapshot> pending = new AtomicReference<>();

    private record PendingSnapshot(long index, SnapshotValues values) {}

    /** Returns a description of the failure, or null. */
    String run() throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(task -> {
            Thread thread = new Thread(task, "stress");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<Future<Long>> counts = new ArrayList<>();
            for (int i = 0; i < READERS; i++) {
                Random random = new Random(i);
                counts.add(threads.submit(() -> read(random)));
            }
            counts.add(threads.submit(this::readSnapshots));
            counts.add(threads.submit(this::write));
            for (Future<Long> count : counts) {
                if (count.get(SECONDS_MAX, TimeUnit.SECONDS) == 0) {
                    return "a thread had nothing to do";
                }
            }
            return null;
        } catch (ExecutionException e) {
            return e.getCause().toString();
        } catch (TimeoutException e) {
            return "not over after " + SECONDS_MAX + " s";
        } finally {
            threads.shutdownNow();
        }
    }

    private long write() {
        long index = 0;
        for (int round = 1; round <= ROUNDS; round++) {
            for (int position = 0; position < round * STEP; position++) {
                int key = keyAt(round, position);
                byte[] keyValue = KeyValue.of("k" + key, round + padding(key, round));
                StoreWrites.set(store, keyValue);
                store.advanceTo(++index);
                if (pending.get() == null) {
                    pending.set(new PendingSnapshot(index, store.snapshot()));
                }
            }
        }
        return index;
    }

    /** Returns padding of varying length. Some records become large enough to get a slab of their own. */
    private static String padding(int key, int round) {
        return " ".repeat((31 * key + 17 * round) % (key % 97 == 0 ? 100_000 : 150));
    }

    private long read(Random random) {
        int[] seen = new int[ROUNDS * STEP];
        long reads = 0;
        for (long index = 0; index < LAST; reads++) {
            index = store.appliedIndex();
            int key = random.nextInt(STEP * Math.max(1, roundAt(index)));
            String value = store.get("k" + key);
            int found = value == null ? 0 : Integer.parseInt(value.strip());
            if (found < at(index, key) || found < seen[key]) {
                throw new AssertionError("key " + key + " is " + found + " as of " + index + ", where it is "
                        + at(index, key) + "; it was seen as " + seen[key]);
            }
            seen[key] = found;
        }
        return reads;
    }

    private long readSnapshots() {
        long snapshots = 0;
        while (store.appliedIndex() < LAST) {
            PendingSnapshot snapshot = pending.get();
            if (snapshot == null) {
                Thread.onSpinWait();
                continue;
            }
            // Every fourth snapshot is closed without being read.
            if (++snapshots % 4 != 0) {
                check(snapshot);
            }
            snapshot.values().close();
            pending.set(null);
        }
        return snapshots;
    }

    private static void check(PendingSnapshot snapshot) {
        int round = roundAt(snapshot.index());
        int inRound = (int) (snapshot.index() - indexBefore(round));
        int keys = (round - 1) * STEP;
        for (int position = 0; position < inRound; position++) {
            keys += keyAt(round, position) < (round - 1) * STEP ? 0 : 1;
        }
        int count = 0;
        while (snapshot.values().next()) {
            byte[] keyValue = snapshot.values().keyValue();
            int key = Integer.parseInt(KeyValue.key(keyValue).substring(1));
            int found = Integer.parseInt(KeyValue.value(keyValue).strip());
            if (found != at(snapshot.index(), key)) {
                throw new AssertionError("key " + key + " is " + found + " in the snapshot at " + snapshot.index()
                        + ", not " + at(snapshot.index(), key));
            }
            count++;
        }
        if (count != keys) {
            throw new AssertionError(count + " keys in the snapshot at " + snapshot.index() + ", not " + keys);
        }
    }

    /** Returns the number of writes in all earlier rounds. */
    private static long indexBefore(int round) {
        return (long) STEP * round * (round - 1) / 2;
    }

    /** The round that the write at this index belongs to, 0 before the first. */
    private static int roundAt(long index) {
        int round = (int) Math.sqrt(2.0 * index / STEP);
        while (indexBefore(round + 1) < index) {
            round++;
        }
        while (indexBefore(round) >= index && round > 0) {
            round--;
        }
        return round;
    }

    /** Odd rounds write every other key first, which turns half of each slab into garbage. */
    private static int keyAt(int round, int position) {
        int half = round * STEP / 2;
        return round % 2 == 0 ? position : position < half ? 2 * position : 2 * (position - half) + 1;
    }

    private static int positionOf(int round, int key) {
        return round % 2 == 0 ? key : key / 2 + key % 2 * round * STEP / 2;
    }

    /** Value of a key when the write at this index is the last, 0 if it is absent. */
    private static int at(long index, int key) {
        int round = roundAt(index);
        int inRound = (int) (index - indexBefore(round));
        return key < round * STEP && positionOf(round, key) < inRound
                ? round
                : key < (round - 1) * STEP ? round - 1 : 0;
    }
}
