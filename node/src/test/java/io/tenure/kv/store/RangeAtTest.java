package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RangeAtTest {
    @Test
    void everyRevisionIsExactWhileTheApplierMovesBetweenAnyTwoSteps() throws ReflectiveOperationException {
        Interleaving.instrumented(Scenario.class);
    }

    @Test
    void aPageHasAboutOneMebibyteAlsoIfItsRecordsComeFromTheRing() {
        LoggedStore log = new LoggedStore(64 << 20).upgraded();
        for (int i = 0; i < 10; i++) {
            log.apply("SET k" + i + " " + "x".repeat(400_000));
        }
        long revision = log.store.appliedIndex();
        log.apply("TXN DEL k0 DEL k1 DEL k2 DEL k3 DEL k4 DEL k5 DEL k6");

        RangeAt range = new RangeAt(log.store, bytes("k"), bytes("l"), revision, RangeAt.EXACT, false);
        int count = range.next(1, true, budget()).size();

        for (List<byte[]> page = range.next(1000, true, budget());
                page != null;
                page = range.next(1000, true, budget())) {
            assertThat(page).hasSizeLessThanOrEqualTo(3);
            assertThat(range.heldBytes()).isZero();
            count += page.size();
        }
        assertThat(count).isEqualTo(10);
    }

    @Test
    void pagesOfDifferentSizesKeepTheDeletedKeysThatTheFirstHasFound() {
        LoggedStore log = new LoggedStore(1 << 20).upgraded().apply("TXN SET a 1 SET b 1 SET c 1 SET d 1");
        long revision = log.store.appliedIndex();
        log.apply("TXN DEL a DEL b DEL c DEL d SET e 1");
        RangeAt range = new RangeAt(log.store, bytes("a"), bytes("z"), revision, RangeAt.EXACT, false);

        assertThat(range.next(2, true, budget())).map(KeyValue::key).containsExactly("a", "b");
        assertThat(range.next(1, true, budget())).map(KeyValue::key).containsExactly("c");
        assertThat(range.next(5, true, budget())).map(KeyValue::key).containsExactly("d");
    }

    @Test
    void aPageHoldsOnlyItsOwnChangesAndPausesWhenItsBudgetIsSpent() {
        LoggedStore log = new LoggedStore(64 << 20).upgraded();
        IntStream.range(0, 20_000).forEach(at -> log.apply("SET k" + at + " " + "x".repeat(500)));
        long revision = log.store.appliedIndex();
        IntStream.range(0, 20_000).forEach(at -> log.apply("DEL k" + at));
        RangeAt range = new RangeAt(log.store, bytes("k"), bytes("l"), revision, RangeAt.EXACT, true);

        assertThat(range.next(1000, true, budget())).isEmpty();
        int count = 0;
        for (List<byte[]> page = List.of(); page != null; page = range.next(1000, true, budget())) {
            assertThat(range.heldBytes()).isLessThan(1 << 20);
            count += page.size();
        }
        assertThat(count).isEqualTo(20_000);
    }

    @Test
    void aLongReadOutlastsTheWritesOfOtherKeys() {
        LoggedStore log = new LoggedStore(2000).upgraded();
        IntStream.range(10, 50).forEach(at -> log.apply("SET k" + at + " v"));
        RangeAt range = new RangeAt(log.store, bytes("k"), bytes("l"), log.store.appliedIndex(), RangeAt.EXACT, false);

        for (int at = 10; at < 50; at++) {
            assertThat(range.next(1, true, budget())).map(KeyValue::key).containsExactly("k" + at);
            log.apply("SET z " + "x".repeat(200));
        }
    }

    @Test
    void aReaderFailsOnceAChangeThatItHasNotSeenLeavesTheRing() {
        LoggedStore log = new LoggedStore(1000).upgraded().apply("SET a 1", "SET b 1");
        RangeAt range = new RangeAt(log.store, bytes("a"), bytes("c"), 7, RangeAt.EXACT, false);
        assertThat(range.next(1, true, budget())).hasSize(1);

        log.apply("SET b 2", "SET z " + "x".repeat(800));

        assertThatThrownBy(() -> range.next(1, true, budget())).isInstanceOf(Versions.GoneException.class);
        assertThatThrownBy(() -> RangeAt.find(log.store, bytes("a"), 7, RangeAt.EXACT, true))
                .isInstanceOf(Versions.GoneException.class);
    }

    private static TurnBudget budget() {
        return new TurnBudget(() -> 0);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    /** Compares random reads with copies of the state at each revision. */
    static final class Scenario implements Runnable {
        private static final int KEYS = 12;

        private final SplittableRandom random = new SplittableRandom(6);
        /** Its blocks have 8 changes. */
        private final LoggedStore log = new LoggedStore(60_000).upgraded();

        private final Map<Long, TreeMap<String, byte[]>> states = new HashMap<>();
        private boolean isWriting;

        @Override
        public void run() {
            states.put(5L, new TreeMap<>());
            int interleaved = 0;
            for (int round = 0; round < 1500; round++) {
                write();
                long applied = log.store.appliedIndex();
                long revision = Math.max(5, applied - random.nextInt(round % 3 == 0 ? 20 : 6));
                String written = revision < applied && random.nextBoolean() ? key() : "";
                Runnable reader = switch (round % 4) {
                    case 0 -> () -> checkKey(revision, written);
                    case 1 -> () -> checkLease(revision);
                    default -> () -> checkRange(revision, written);
                };
                interleaved += Interleaving.run(reader, random.nextInt(40), this::write) ? 1 : 0;
            }
            assertThat(interleaved).isGreaterThan(300);
        }

        private String key() {
            return String.valueOf((char) ('a' + random.nextInt(KEYS)));
        }

        private void write() {
            // A write between two pages has steps too, at which the interleaved write must not begin.
            if (!isWriting) {
                isWriting = true;
                applyRandomEntry();
                isWriting = false;
            }
        }

        private void applyRandomEntry() {
            int first = random.nextInt(KEYS - 3);
            StringBuilder line = new StringBuilder("TXN");
            for (int i = first; i < first + 3; i++) {
                char key = (char) ('a' + i);
                line.append(
                        switch (random.nextInt(3)) {
                            case 0 -> " DEL " + key;
                            case 1 -> " SET " + key + " v" + random.nextInt(100);
                            default -> " SET " + key + " v LEASE 000000000000000" + random.nextInt(1, 3) + " 2000";
                        });
            }
            log.apply(line.toString());
            log.store.versions().sortNextBlock();
            TreeMap<String, byte[]> state = new TreeMap<>();
            for (byte[] key : log.store.keys().page(new byte[0], null, KEYS, false)) {
                state.put(new String(key, UTF_8), log.store.find(key));
            }
            states.put(log.store.appliedIndex(), state);
        }

        /** The keys before {@code written} see the next revision. */
        private SortedMap<String, byte[]> expected(long revision, String written) {
            TreeMap<String, byte[]> state = new TreeMap<>(states.get(revision).tailMap(written));
            if (!written.isEmpty()) {
                state.putAll(states.get(revision + 1).headMap(written));
            }
            return state;
        }

        private static Predicate<byte[]> before(String written) {
            return key -> new String(key, UTF_8).compareTo(written) < 0;
        }

        private void checkKey(long revision, String written) {
            String key = key();
            byte[] found = RangeAt.find(log.store, key.getBytes(UTF_8), revision, before(written), true);
            assertThat(LoggedStore.describe(found))
                    .isEqualTo(LoggedStore.describe(expected(revision, written).get(key)));
        }

        private void checkLease(long revision) {
            assertThat(RangeAt.keysOfLease(log.store, 1, revision, 1 << 20))
                    .map(key -> new String(key, UTF_8))
                    .isEqualTo(states.get(revision).values().stream()
                            .filter(record -> KeyValue.lease(record) == 1)
                            .map(KeyValue::key)
                            .toList());
        }

        private void checkRange(long revision, String written) {
            String start = key();
            String end = String.valueOf((char) (start.charAt(0) + random.nextInt(KEYS)));
            boolean isDescending = random.nextBoolean();
            List<String> expected = new ArrayList<>(expected(revision, written).subMap(start, end).values().stream()
                    .map(LoggedStore::describe)
                    .toList());
            if (isDescending) {
                Collections.reverse(expected);
            }
            RangeAt range = new RangeAt(
                    log.store, start.getBytes(UTF_8), end.getBytes(UTF_8), revision, before(written), isDescending);
            List<String> found = new ArrayList<>();
            while (true) {
                int keysMax = random.nextInt(1, 6);
                TurnBudget budget = budget();
                budget.spend(random.nextInt(4) == 0 ? TurnBudget.TURN_BYTES : 0);
                List<byte[]> page = range.next(keysMax, true, budget);
                if (page == null) {
                    break;
                }
                assertThat(page).hasSizeLessThanOrEqualTo(keysMax);
                page.forEach(record -> found.add(LoggedStore.describe(record)));
                if (random.nextInt(4) == 0) {
                    write();
                }
            }
            assertThat(found).isEqualTo(expected);
            assertThat(range.count()).isEqualTo(expected.size());
        }
    }
}
