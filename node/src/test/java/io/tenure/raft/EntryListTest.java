package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EntryListTest {
    private final Random random = new Random(1);
    private final EntryList list = new EntryList();
    private final List<Entry> model = new ArrayList<>();

    @Test
    void anEntryListBehavesLikeAPlainListAndItsSlicesNeverChange() {
        for (int step = 0; step < 2000; step++) {
            int from = random.nextInt(model.size() + 1);
            int to = random.nextInt(from, model.size() + 1);
            int bytesMax = random.nextInt(200);
            EntryList slice = list.slice(from, to, bytesMax);
            List<Entry> expected = new ArrayList<>(model.subList(from, to));
            while (expected.size() > 1 && textBytes(expected) > bytesMax) {
                expected.remove(expected.size() - 1);
            }
            changeBoth();
            assertThat(slice).isEqualTo(expected);
            assertThat(list).isEqualTo(model);
            assertThat(list.textBytes()).isEqualTo(textBytes(model));
            assertThat(list.memoryBytes()).isEqualTo(textBytes(model) + model.size() * Entry.OVERHEAD_BYTES);
        }
    }

    private void changeBoth() {
        int count = random.nextInt(model.size() + 1);
        switch (random.nextInt(6)) {
            case 0 -> {
                list.dropFirst(count);
                model.subList(0, count).clear();
            }
            case 1 -> {
                list.keepFirst(count);
                model.subList(count, model.size()).clear();
            }
            default -> {
                EntryRange range = Lines.sets(
                        0,
                        random.ints(random.nextInt(1, 6), 1, 9)
                                .mapToObj("k"::repeat)
                                .toArray(String[]::new));
                list.append(range);
                IntStream.range(0, range.size()).mapToObj(range::entry).forEach(model::add);
            }
        }
    }

    private static long textBytes(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::length).sum();
    }
}
