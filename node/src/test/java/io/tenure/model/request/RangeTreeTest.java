package io.tenure.model.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RangeTreeTest {
    private static final class SortedKeys implements RangeTree.Keys {
        private final List<byte[]> keys;
        private int comparisons;

        SortedKeys(IntStream numbers) {
            keys = numbers.sorted().mapToObj(RangeTreeTest::key).toList();
        }

        @Override
        public int size() {
            return keys.size();
        }

        @Override
        public int compare(int at, byte[] bound) {
            comparisons++;
            return Arrays.compareUnsigned(keys.get(at), bound);
        }
    }

    private final RangeTree<Integer> tree = new RangeTree<>();

    private static byte[] key(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    private List<Integer> watchersOf(SortedKeys keys) {
        List<Integer> found = new ArrayList<>();
        for (RangeTree.Node<Integer> node = tree.nextWithAny(keys, null);
                node != null;
                node = tree.nextWithAny(keys, node.range())) {
            found.addAll(node.watchers());
        }
        return found;
    }

    @Test
    void itFindsWhatAScanFindsWhileRangesComeAndGo() {
        SplittableRandom random = new SplittableRandom(1);
        TreeMap<Integer, KeyInterval> ranges = new TreeMap<>();
        for (int step = 0; step < 5_000; step++) {
            int watcher = random.nextInt(200);
            if (ranges.containsKey(watcher)) {
                assertThat(tree.remove(ranges.get(watcher), -1)).isFalse();
                assertThat(tree.remove(ranges.remove(watcher), watcher)).isTrue();
            } else {
                int start = random.nextInt(100);
                byte[] end = key(Math.max(0, start - 1 + random.nextInt(1 << random.nextInt(6))));
                ranges.put(watcher, new KeyInterval(key(start), random.nextInt(50) == 0 ? null : end));
                tree.add(ranges.get(watcher), watcher);
            }
            SortedKeys keys = new SortedKeys(random.ints(random.nextInt(6), 0, 110));

            assertThat(watchersOf(keys).stream().sorted().toList())
                    .isEqualTo(ranges.keySet().stream()
                            .filter(each -> keys.keys.stream().anyMatch(ranges.get(each)::contains))
                            .toList());
        }
    }

    @Test
    void aKeyCostsALogarithmOfTheRangesThatWereAddedAndRemovedInOrder() {
        IntStream.range(0, 100_000).forEach(at -> tree.add(new KeyInterval(key(2 * at), key(2 * at + 1)), at));
        IntStream.range(0, 50_000).forEach(at -> tree.remove(new KeyInterval(key(2 * at), key(2 * at + 1)), at));
        SortedKeys keys = new SortedKeys(IntStream.of(4, 150_000, 199_999));

        assertThat(watchersOf(keys)).containsExactly(75_000);
        assertThat(keys.comparisons).isLessThan(400);
    }
}
