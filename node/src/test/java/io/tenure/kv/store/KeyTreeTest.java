package io.tenure.kv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.storage.entry.KeyValue;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KeyTreeTest {
    private final KeyTree tree = new KeyTree();

    /** Long keys with a common prefix give a deep tree even with few keys. */
    @ParameterizedTest
    @CsvSource({"0, 3, 12000", "60, 12, 6000", "4090, 14, 400", "0, 4104, 600"})
    void isASortedSetWhileItGrowsAndShrinks(int shared, int ownMax, int count) {
        Random random = new Random(count);
        List<byte[]> sorted = new ArrayList<>();
        for (int step = 0; step < 2 * count || !sorted.isEmpty(); step++) {
            byte[] key = new byte[shared + random.nextInt(ownMax + 1)];
            random.nextBytes(key);
            Arrays.fill(key, 0, shared, (byte) 0xff);
            int position = Collections.binarySearch(sorted, key, Arrays::compareUnsigned);
            assertThat(tree.rank(key)).isEqualTo(position < 0 ? -position - 1 : position);
            if (position < 0 && random.nextInt(8) < (step < 2 * count ? 7 : 2)) {
                sorted.add(-position - 1, key);
                tree.add(key, 0, key.length);
            } else if (!sorted.isEmpty()) {
                tree.remove(sorted.remove(random.nextInt(2) * random.nextInt(sorted.size())));
            }
            if (step % 200 == 0) {
                int from = random.nextInt(sorted.size() + 1);
                int to = random.nextInt(from, sorted.size() + 1);
                assertThat(Arrays.deepEquals(
                                tree.keys(from, to).toArray(),
                                sorted.subList(from, to).toArray()))
                        .isTrue();
            }
        }
        assertThat(List.of((long) tree.size(), tree.dataBytes(), tree.heldBytes()))
                .containsOnly(0L);
    }

    @ParameterizedTest
    @CsvSource({"1, 22", "-1, 44", "7919, 40"})
    void memoryPerKeyStaysLowAfterInsertsAndDeletes(int stride, int bytesMax) {
        int count = 50_000;
        for (int i = 1; i <= count; i++) {
            tree.add(key(Math.floorMod(i * stride - Math.max(0, stride), count)), 0, 16);
        }
        assertThat(tree.heldBytes() / count).isLessThanOrEqualTo(bytesMax);
        for (int i = 0; i < count; i++) {
            if (i % 10 > 0) {
                tree.remove(key(i));
            }
        }
        assertThat(tree.heldBytes() / tree.size()).isLessThanOrEqualTo(48);
    }

    @ParameterizedTest
    @CsvSource({"1", "7919"})
    void keysThatAreAddedInGroupsGetTheirRanks(int stride) {
        int count = 20_000;
        byte[][] group = new byte[40][];
        for (int first = 0; first < count; first += group.length) {
            for (int i = 0; i < group.length; i++) {
                group[i] = KeyValue.copyOf(key((first + i) * stride % count), 0, 16, 0);
            }
            tree.addKeysOf(group, group.length);
        }
        assertThat(IntStream.rangeClosed(0, count).filter(i -> tree.rank(key(i)) != i))
                .isEmpty();
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(16).putInt(12, number).array();
    }
}
