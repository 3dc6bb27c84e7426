package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.snapshot.SnapshotValues;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryCountTest {
    private static final int MIB = 1 << 20;
    /** The slabs that every table may keep for appending, which are not counted. */
    private static final int FREE_BYTES = 2 * 4096;

    private final StateMachine store = new StateMachine(new MemoryBounds(100 * MIB, 120 * MIB, 0));
    private long index;

    private void set(StateMachine target, String key, int valueLength) {
        StoreWrites.set(target, KeyValue.of(key, "x".repeat(valueLength)));
        target.advanceTo(++index);
    }

    @Test
    void aNewKeyAddsThePredictedMemory() {
        store.applyBirth();
        long predicted = store.addedBytes(3, 1000);
        set(store, "abc", 1000);
        assertThat(store.dataBytes()).isEqualTo(predicted);
        set(store, "abc", 10);
        assertThat(store.dataBytes()).isEqualTo(store.addedBytes(3, 10));
    }

    @Test
    void overwritingWithAnEqualOrShorterValueAddsNoMemory() {
        set(store, "abc", 1000);
        byte[] key = "abc".getBytes(StandardCharsets.UTF_8);
        assertThat(store.hasValueOfAtLeast(key, 1000)).isTrue();
        assertThat(store.hasValueOfAtLeast(key, 1001)).isFalse();
        assertThat(store.hasValueOfAtLeast(new byte[] {'b'}, 0)).isFalse();
    }

    /** Members compare their data sizes with each other's memory limits, so all must count alike. */
    @Test
    void appliedAndLoadedDataCountTheSameMemory() {
        for (int round = 0; round < 3; round++) {
            for (int key = 0; key < 5000; key++) {
                set(store, "k" + key, key % 50 + round);
            }
        }
        StateMachine loaded = new StateMachine();
        loaded.startLoad();
        for (int key = 0; key < 5000; key++) {
            loaded.load(KeyValue.of("k" + key, "x".repeat(key % 50 + 2)));
        }
        loaded.finishLoad(index);
        assertThat(loaded.dataBytes()).isEqualTo(store.dataBytes());
    }

    @Test
    void valuesRetainedByASnapshotLowerTheMemoryLimitUntilItCloses() {
        set(store, "abc", MIB);
        long before = store.dataBytesMax();
        try (SnapshotValues snapshot = store.snapshot()) {
            assertThat(snapshot.next()).isTrue();
            set(store, "abc", MIB);
            assertThat(store.dataBytesMax() - FREE_BYTES).isBetween(before - MIB - 100, before - MIB);
            for (int i = 0; i < 10; i++) {
                set(store, "abc", MIB);
                set(store, "new", MIB);
            }
            assertThat(store.dataBytesMax() - FREE_BYTES)
                    .as("only what the snapshot has of a key")
                    .isBetween(before - MIB - 100, before - MIB);
        }
        store.countMemory();
        assertThat(store.dataBytesMax()).as("though nothing was set since").isEqualTo(before);
    }

    /** G1 rounds an array of more than half a region up to whole regions. */
    @Test
    void largeValuesAreCountedInWholeGcRegions() {
        StateMachine inRegions = new StateMachine(new MemoryBounds(100 * MIB, 120 * MIB, MIB));
        set(inRegions, "abc", MIB);
        assertThat(inRegions.dataBytes() + 100L * MIB - inRegions.dataBytesMax())
                .isBetween(2L * MIB, 2L * MIB + 100);
        set(inRegions, "abc", 1000);
        assertThat(inRegions.dataBytesMax()).isEqualTo(100L * MIB);
    }

    @Test
    void exceedingTheHardLimitIsDetectedDuringALoad() {
        StateMachine small = new StateMachine(new MemoryBounds(10 * MIB, 15 * MIB, 0));
        small.load(KeyValue.of("a", "x".repeat(8 * MIB)));
        assertThat(small.isOverfull()).isFalse();
        small.load(KeyValue.of("b", "x".repeat(8 * MIB)));
        assertThat(small.isOverfull()).isTrue();
    }

    @Test
    void aLoadedTableHasAllKeysAndNoSlotsToSpare() {
        int keys = 70_000;
        store.startLoad();
        store.expect(keys);
        for (int key = 0; key < keys; key++) {
            store.load(KeyValue.of("k" + (100_000 + key), "v"));
        }
        store.finishLoad(1);
        assertThat(IntStream.range(0, keys)).allMatch(key -> "v".equals(store.get("k" + (100_000 + key))));
        assertThat((store.heldBytes() - store.keys().heldBytes()) / keys)
                .as("a record of 20 bytes, a slot and a half")
                .isEqualTo(32);
    }

    @Test
    void aCorruptKeyCountDoesNotFillTheMemory() {
        store.startLoad();
        store.expect(Long.MAX_VALUE);
        store.finishLoad(1);
        assertThat(store.heldBytes()).isLessThan(13L * MIB);
    }

    @ParameterizedTest
    @CsvSource({"15, 30, false", "128, 5, false", "128, 30, true"})
    void slabsFillGcRegionsOnlyWithEnoughMemoryAndData(long limitMebibytes, int records, boolean fillsRegion) {
        Slabs slabs = new Slabs(new MemoryBounds(limitMebibytes * MIB, Long.MAX_VALUE, 2 * MIB));
        byte[] bytes = new byte[100_000];
        for (int i = 0; i < records; i++) {
            slabs.append(bytes, 0, 1, 0, bytes.length, new RecordNumbers().of(1, 0, 0));
        }

        assertThat(slabs.headBytes() > MIB).isEqualTo(fillsRegion);
        assertThat(slabs.unusableBytes()).isZero();
    }
}
