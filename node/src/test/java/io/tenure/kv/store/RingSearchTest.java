package io.tenure.kv.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.request.KeyInterval;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RingSearchTest {
    private final SplittableRandom random = new SplittableRandom(2);
    private final TurnBudget budget = new TurnBudget(() -> 0);

    private static KeyInterval range(String start, String end) {
        return new KeyInterval(start.getBytes(UTF_8), end.getBytes(UTF_8));
    }

    private String key() {
        return String.valueOf((char) ('a' + random.nextInt(20)));
    }

    private void writeAndSort(LoggedStore log) {
        log.apply(random.nextBoolean() ? "SET " + key() + " v" : "TXN DEL " + key() + " SET x v SET y v DEL z");
        log.store.versions().sortNextBlock();
    }

    /** The rings have blocks of 4 and of 16 changes. */
    @ParameterizedTest
    @ValueSource(longs = {8 << 10, 64 << 10})
    void itFindsWhatAScanFindsWhileBlocksAreSortedAndEvicted(long ringBytes) {
        LoggedStore log = new LoggedStore(ringBytes).born();
        Versions ring = log.store.versions();
        int completeCount = 0;
        for (int round = 0; round < 3_000; round++) {
            writeAndSort(log);
            long last = log.store.appliedIndex();
            long after = random.nextLong(ring.base(), last);
            KeyInterval keys = range(key(), random.nextBoolean() ? key() : "z");
            List<KeyChange> expected = ring.from(ring.positionAfter(after)).stream()
                    .filter(change -> KeyValue.isIn(change.record(), keys))
                    .toList();
            assertThat(RingSearch.ofRevisions(ring, keys, after, last).growth())
                    .isEqualTo(expected.stream().mapToLong(KeyChange::growth).sum());
            try {
                assertThat(readAmidWrites(RingSearch.ofRevisions(ring, keys, after, last), log))
                        .isEqualTo(expected);
                completeCount++;
            } catch (Versions.GoneException e) {
                assertThat(ring.base()).isGreaterThan(after);
            }
        }
        assertThat(completeCount).isBetween(2_000, 2_999);
    }

    private List<KeyChange> readAmidWrites(RingSearch search, LoggedStore log) {
        List<KeyChange> found = new ArrayList<>();
        while (!search.isDone()) {
            long promised = search.nextRevision();
            KeyChange change = search.step(budget);
            if (change != null) {
                assertThat(change.index()).isEqualTo(promised);
                found.add(change);
            }
            assertThat(search.nextRevision()).isGreaterThanOrEqualTo(promised);
            if (random.nextInt(30) == 0) {
                search.rest();
                writeAndSort(log);
            }
        }
        return found;
    }

    @Test
    void onlyBlocksThatAreReadOftenAreSortedAndAQuietRangeThenCostsOneStepForEach() {
        LoggedStore log = new LoggedStore(64 << 20).born();
        String sets = "TXN"
                + String.join(
                        "",
                        IntStream.range(0, 1024)
                                .mapToObj(at -> " SET k" + at + " v")
                                .toList());
        IntStream.range(0, 100).forEach(_ -> log.apply(sets));
        Versions ring = log.store.versions();
        assertThat(ring.sortNextBlock()).isFalse();

        for (int i = 0; i < 4; i++) {
            assertThat(fitsIntoATurn(ring)).isFalse();
        }
        assertThat(IntStream.range(0, 100).filter(_ -> ring.sortNextBlock())).hasSize(25);
        assertThat(fitsIntoATurn(ring)).isTrue();
    }

    private boolean fitsIntoATurn(Versions ring) {
        budget.beginTurn();
        for (RingSearch search = RingSearch.ofRevisions(ring, range("q", "r"), 1, 101); !search.isDone(); ) {
            assertThat(search.step(budget)).isNull();
        }
        return !budget.isSpent();
    }

    @Test
    void aDeletionThatIsLargerThanTheRingKeepsItsKeysAndOnlySomeOldValues() {
        LoggedStore log = new LoggedStore(100_000).born();
        IntStream.range(0, 20).forEach(at -> log.apply("SET k" + at + " " + "x".repeat(10_000)));
        log.apply("TXN"
                + String.join(
                        "", IntStream.range(0, 20).mapToObj(at -> " DEL k" + at).toList()));
        Versions ring = log.store.versions();

        List<KeyChange> changes = ring.from(ring.positionAfter(21));
        assertThat(changes)
                .map(change -> KeyValue.revision(change.before(false)))
                .hasSize(20)
                .startsWith(2L)
                .endsWith(21L);
        assertThat(KeyValue.valueLength(changes.get(7).before(true))).isEqualTo(10_000);
        assertThatThrownBy(() -> changes.get(8).before(true)).isInstanceOf(Versions.GoneException.class);
        assertThatThrownBy(() -> RangeAt.find(log.store, "k19".getBytes(UTF_8), 21, RangeAt.EXACT, true))
                .isInstanceOf(Versions.GoneException.class);
        assertThat(ring.baseOfValues()).isEqualTo(22);
    }

    @Test
    void aLargeRecordIsChargedInWholeRegions() {
        Versions ring = new Versions(64 << 20);
        ring.restartAt(0);
        ring.add(1, null, KeyValue.allocate(1, 1_100_000));

        assertThat(ring.heldBytes()).isBetween(2L << 20, 3L << 20);
    }
}
