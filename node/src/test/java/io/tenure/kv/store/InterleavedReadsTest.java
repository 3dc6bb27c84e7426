package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reproduces the races that {@link ConcurrentStoreTest} hits by chance, at every step of the reader. */
final class InterleavedReadsTest {
    private static final String NEW = "new".repeat(300);

    @Test
    void aReaderFindsItsKeyAlthoughTheBucketIsReplacedAndTheSlabIsReused() throws ReflectiveOperationException {
        Interleaving.instrumented(MovedRecord.class);
    }

    @Test
    void aSnapshotIgnoresAWriteToTheBucketThatItIsCopying() throws ReflectiveOperationException {
        Interleaving.instrumented(WriteDuringCopy.class);
    }

    @Test
    void aReaderNeverMixesTwoVersionsOfAKey() throws ReflectiveOperationException {
        Interleaving.instrumented(OverwrittenRecord.class);
    }

    @Test
    void aReadDuringAnOverwriteIsDetected() {
        OverwriteMarks marks = new OverwriteMarks();
        marks.beginOverwrite(7);
        assertThat(marks.isIntact(7, marks.beginRead(7))).isFalse();
        marks.endOverwrite(7);
        assertThat(marks.isIntact(7, marks.beginRead(7))).isTrue();
    }

    static final class OverwrittenRecord implements Runnable {
        @Override
        public void run() {
            // Both have the same stored length, because an expiry time takes eight bytes.
            byte[] expiring = KeyValue.stamp(KeyValue.of("k", "a"), 1, 500);
            byte[] lasting = KeyValue.stamp(KeyValue.of("k", "123456789"), 2, 0);
            int steps = 0;
            while (read(steps, expiring, lasting)) {
                read(steps++, lasting, expiring);
            }
            assertThat(steps).isGreaterThan(3);
        }

        private static boolean read(int steps, byte[] before, byte[] after) {
            KeyTable table = new KeyTable();
            long hash = KeyHash.of("k");
            table.set(hash, before);
            return Interleaving.run(
                    () -> assertThat(table.get(hash, "k".getBytes(UTF_8)))
                            .as("a write after %d steps", steps)
                            .isIn(before, after),
                    steps,
                    () -> table.set(hash, after));
        }
    }

    static final class MovedRecord implements Runnable {
        @Override
        public void run() {
            // For some of these counts, a new slab reuses the number of the slab that held the old value.
            for (int overwrites = 1; overwrites <= 40; overwrites++) {
                int steps = 0;
                while (read(steps, overwrites)) {
                    steps++;
                }
                assertThat(steps).isGreaterThan(3);
            }
        }

        private static boolean read(int steps, int overwrites) {
            KeyTable table = new KeyTable();
            set(table, "first", "moves the key away from the start of its slab");
            set(table, "k", "old");
            Runnable reader = () -> {
                byte[] found = table.get(KeyHash.of("k"), "k".getBytes(UTF_8));
                assertThat(found == null ? "absent" : KeyValue.value(found))
                        .as("%d overwrites after %d steps", overwrites, steps)
                        .isIn("old", NEW, NEW + "!");
            };
            return Interleaving.run(reader, steps, () -> {
                replaceBucket(table);
                delete(table, "first");
                for (int i = 0; i < overwrites; i++) {
                    set(table, "k", NEW + "!".repeat(i % 2)); // A value of the same length would not move.
                }
            });
        }

        private static void replaceBucket(KeyTable table) {
            for (int i = 0; i < 50; i++) {
                set(table, "other" + i, "");
            }
            for (int i = 0; i < 50; i++) {
                delete(table, "other" + i);
            }
        }
    }

    static final class WriteDuringCopy implements Runnable {
        @Override
        public void run() {
            int steps = 0;
            while (copy(steps)) {
                steps++;
            }
            assertThat(steps).isGreaterThan(1);
        }

        private static boolean copy(int steps) {
            KeyTable table = new KeyTable();
            set(table, "k", "old");
            List<String> keys = new ArrayList<>();
            try (KeyTable.Image image = table.image()) {
                Runnable reader = () -> {
                    for (long position : image.takeBucket()) {
                        keys.add(KeyValue.key(image.key(position)));
                    }
                };
                boolean hasWritten = Interleaving.run(reader, steps, () -> delete(table, "k"));
                assertThat(keys).as("a delete after %d steps", steps).containsExactly("k");
                return hasWritten;
            }
        }
    }

    private static void set(KeyTable table, String key, String value) {
        table.set(KeyHash.of(key), KeyValue.of(key, value));
    }

    private static void delete(KeyTable table, String key) {
        table.delete(KeyHash.of(key), key.getBytes(UTF_8));
    }
}
