package io.tenure.storage.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Crashes a journal workload at a chosen disk call. The workload records the expected state in a {@code K} for the
 * check.
 */
record CrashScenario<K>(JournalLimits limits, Supplier<K> newKnown, BiConsumer<CrashDisk, K> workload, Check<K> check) {
    private static final int PARTIAL_SEEDS = Integer.getInteger("journal.crash.seeds", 12);

    interface Check<K> {
        void run(CrashDisk disk, K known, Unsynced unsynced, String where);
    }

    /** Returns the number of disk calls in the workload. */
    int crashAtEveryCall() {
        CrashDisk whole = new CrashDisk();
        workload.accept(whole, newKnown.get());
        for (int call = 1; call <= whole.calls; call++) {
            crashAt(call, Unsynced.VANISHES, 0);
            crashAt(call, Unsynced.SURVIVES, 0);
            for (int seed = 0; seed < PARTIAL_SEEDS; seed++) {
                crashAt(call, Unsynced.SURVIVES_IN_PART, seed);
            }
        }
        return whole.calls;
    }

    void crashAt(int call, Unsynced unsynced, int seed) {
        String where = "call " + call + ", unsynced " + unsynced + ", seed " + seed;
        Random random = new Random(call * 1_000_003L + seed);
        CrashDisk disk = new CrashDisk();
        disk.crashAt = call;
        K known = newKnown.get();
        try {
            workload.accept(disk, known);
        } catch (CrashDisk.Crash e) {
            assertThat(disk.calls).as(where).isEqualTo(call);
        }
        CrashDisk left;
        if (seed % 4 == 3) {
            // Only the process dies. The power fails during recovery, with the unsynced changes of both runs.
            where += ", killed";
            disk.afterKill();
            left = disk;
        } else {
            left = disk.afterCrash(unsynced, random);
        }
        if (seed % 2 == 1) {
            // The recovery crashes too, at a random call.
            CrashDisk measured = left.afterCrash(Unsynced.SURVIVES, random);
            JournalFixture.open(measured, limits);
            left.crashAt = 1 + random.nextInt(measured.calls);
            try {
                JournalFixture.open(left, limits);
            } catch (CrashDisk.Crash e) {
                where += ", and in recovery at " + left.crashAt;
            }
            left = left.afterCrash(unsynced, random);
        }
        check.run(left, known, unsynced, where);
    }
}
