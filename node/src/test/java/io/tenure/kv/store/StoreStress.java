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
 * One thread writes, others read, one writes snapshots. In round r the writer sets each of the first r * {@link #STEP} keys to r, so
 * an index says what every key must be at least, and what it is in a snapshot. Values have many lengths; meanwhile the table grows,
 * and slabs are cleaned and their numbers given again.
 */
final class StoreStress {
    private static final int STEP = 50;
    private static final int ROUNDS = 120;
    private static final int READERS = 3;
    private static final int SECONDS_MAX = 60;
    private static final long LAST = indexBefore(ROUNDS + 1);

    private final StateMachine store = new StateMachine();
    private final AtomicReference<Ordered> ordered = new AtomicReference<>();

    private record Ordered(long index, SnapshotValues values) {}

    /** Returns what was wrong, or null. */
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
                Values.set(store, keyValue);
                store.advanceTo(++index);
                if (ordered.get() == null) {
                    ordered.set(new Ordered(index, store.snapshot()));
                }
            }
        }
        return index;
    }

    /** Of many lengths; some records have slabs of their own. */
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
            Ordered order = ordered.get();
            if (order == null) {
                Thread.onSpinWait();
                continue;
            }
            // Every fourth is given up.
            if (++snapshots % 4 != 0) {
                check(order);
            }
            order.values().close();
            ordered.set(null);
        }
        return snapshots;
    }

    private static void check(Ordered order) {
        int round = roundAt(order.index());
        int inRound = (int) (order.index() - indexBefore(round));
        int keys = (round - 1) * STEP;
        for (int position = 0; position < inRound; position++) {
            keys += keyAt(round, position) < (round - 1) * STEP ? 0 : 1;
        }
        int count = 0;
        while (order.values().next()) {
            byte[] keyValue = order.values().keyValue();
            int key = Integer.parseInt(KeyValue.key(keyValue).substring(1));
            int found = Integer.parseInt(KeyValue.value(keyValue).strip());
            if (found != at(order.index(), key)) {
                throw new AssertionError("key " + key + " is " + found + " in the snapshot at " + order.index()
                        + ", not " + at(order.index(), key));
            }
            count++;
        }
        if (count != keys) {
            throw new AssertionError(count + " keys in the snapshot at " + order.index() + ", not " + keys);
        }
    }

    /** Writes of all rounds before this one. */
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

    /** Odd rounds write every other key first, which leaves the slabs half dead. */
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
