package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** Compares the table with a map, while point-in-time images are taken, read and closed at random. */
final class KeyTableTest {
    private static final int OPERATIONS = 4_000;

    /** The real hash, one with many collisions, and one whose probes wrap around the end of a bucket. */
    enum Hashing {
        REAL,
        ALIKE,
        AT_THE_END;

        long of(String key) {
            byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
            return of(bytes, 0, bytes.length);
        }

        long of(byte[] bytes, int from, int length) {
            long hash = KeyHash.of(bytes, from, length);
            return switch (this) {
                case REAL -> hash;
                case ALIKE -> 1 + (hash & 3);
                case AT_THE_END -> -1 - (hash & 31) * (1L << 40);
            };
        }
    }

    private record Past(KeyTable.Image image, Map<String, String> expected) {
        void check() {
            Map<String, String> found = new HashMap<>();
            for (long[] positions = image.takeBucket(); positions != null; positions = image.takeBucket()) {
                for (long position : positions) {
                    byte[] keyValue = image.keyValue(position);
                    assertThat(found.put(KeyValue.key(keyValue), KeyValue.value(keyValue)))
                            .isNull();
                }
            }
            assertThat(found).isEqualTo(expected);
        }
    }

    private final Map<String, String> model = new HashMap<>();
    private final List<Past> pasts = new ArrayList<>();

    @Property(tries = 60)
    void behavesLikeAMap(@ForAll Hashing hashing, @ForAll long seed) {
        Random random = new Random(seed);
        int keys = 1 << (4 + random.nextInt(8));
        KeyTable table = new KeyTable(MemoryBounds.NONE, hashing::of);
        model.clear();
        for (int i = 0; i < OPERATIONS; i++) {
            String key = "k" + random.nextInt(keys);
            String value = "v".repeat(random.nextInt(3)) + i;
            if (random.nextInt(4) == 0) {
                boolean isDeleted = table.delete(hashing.of(key), key.getBytes(StandardCharsets.UTF_8));
                assertThat(isDeleted).isEqualTo(model.remove(key) != null);
            } else {
                table.set(hashing.of(key), KeyValue.of(key, value));
                model.put(key, value);
            }
            if (random.nextInt(OPERATIONS / 20) == 0) {
                takeOrLeaveAnImage(table, random);
            }
            if (random.nextInt(2 * OPERATIONS) == 0) {
                table.clear();
                model.clear();
            }
        }
        for (int i = 0; i < 2 * keys; i++) {
            String key = "k" + i;
            byte[] found = table.get(hashing.of(key), key.getBytes(StandardCharsets.UTF_8));
            assertThat(found == null ? null : KeyValue.value(found)).isEqualTo(model.get(key));
        }
        assertThat(table.size()).isEqualTo(model.size());
        pasts.forEach(Past::check);
        pasts.clear();
    }

    /** Some record lengths leave a gap at the end of each slab, which compaction cannot reclaim. */
    @Property(tries = 60)
    void compactionTerminates(@ForAll @IntRange(min = 0, max = 70_000) int length, @ForAll long seed) {
        KeyTable table = new KeyTable(new MemoryBounds(1 << 20, 1 << 20, 0), KeyHash::of);
        Random random = new Random(seed);
        for (int i = 0; i < 600; i++) {
            String key = "k" + random.nextInt(300);
            table.set(KeyHash.of(key), KeyValue.of(key, "v".repeat(length + i % 4)));
        }
        int steps = 0;
        while (table.compactSome()) {
            assertThat(++steps).isLessThan(1_000);
        }
    }

    /** Every third key is never overwritten, so each slab has records that compaction must move. */
    @Test
    void compactionKeepsEveryValue() {
        KeyTable table = new KeyTable(new MemoryBounds(1 << 16, 1 << 20, 0), KeyHash::of);
        for (int i = 0; i < 1500; i++) {
            String key = i % 3 == 0 ? "kept" + i : "overwritten";
            model.put(key, i + "v".repeat(100 + i % 3));
            table.set(KeyHash.of(key), KeyValue.of(key, model.get(key)));
            model.forEach(
                    (each, value) -> assertThat(table.get(KeyHash.of(each), each.getBytes(StandardCharsets.UTF_8)))
                            .isEqualTo(KeyValue.of(each, value)));
        }
        assertThat(table.heldBytes()).as("the overwritten records are freed").isLessThan(2 * table.dataBytes());
    }

    @Test
    void overwritingWithAValueOfTheSameLengthTakesNoNewMemory() {
        KeyTable table = new KeyTable();
        long[] heldBytes = new long[2];
        for (int round = 0; round < 2; round++) {
            for (int key = 0; key < 2000; key += 1 + round) {
                table.set(KeyHash.of("k" + key), KeyValue.of("k" + key, "value " + round));
            }
            heldBytes[round] = table.heldBytes();
        }
        assertThat(heldBytes[1]).isEqualTo(heldBytes[0]);
    }

    @Test
    void aPointInTimeViewKeepsAValueThatIsReplacedByOneOfTheSameLength() {
        KeyTable table = new KeyTable();
        table.set(KeyHash.of("k"), KeyValue.of("k", "one"));
        Past first = new Past(table.image(), Map.of("k", "one"));
        table.set(KeyHash.of("k"), KeyValue.of("k", "two"));
        Past second = new Past(table.image(), Map.of("k", "two"));
        table.set(KeyHash.of("k"), KeyValue.of("k", "six"));
        first.check();
        second.check();
    }

    private void takeOrLeaveAnImage(KeyTable table, Random random) {
        if (pasts.size() < 3) {
            pasts.add(new Past(table.image(), new HashMap<>(model)));
            return;
        }
        Past past = pasts.remove(random.nextInt(pasts.size()));
        if (random.nextBoolean()) {
            past.check();
        }
        past.image().close();
        past.image().close();
    }

    @Test
    void deletingKeysFreesRecordsAndSlots() {
        KeyTable table = new KeyTable();
        for (int i = 0; i < 50_000; i++) {
            table.set(KeyHash.of("k" + i), KeyValue.of("k" + i, "v"));
        }
        long full = table.heldBytes();
        for (int i = 0; i < 50_000; i++) {
            table.delete(KeyHash.of("k" + i), ("k" + i).getBytes(StandardCharsets.UTF_8));
        }
        assertThat(table.dataBytes()).isZero();
        assertThat(table.heldBytes()).isLessThan(full / 20);
    }
}
