package io.tenure.replica;

import static io.tenure.replica.PastFixture.step;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.kv.store.KeyChange;
import io.tenure.kv.store.OldChanges;
import io.tenure.kv.store.RingSearch;
import io.tenure.kv.store.Versions;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.HistoryRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.PurgeReply;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.WatchRequest;
import io.tenure.security.Identity;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Watches that are served from the files. The expected events are what the node's own store has shown. */
final class OldChangesTest {
    private static final KeyInterval ALL = KeyInterval.ofPrefix(new byte[] {'k'});
    private static final KeyInterval QUIET = KeyInterval.ofPrefix(new byte[] {'q'});

    private final PastFixture past = new PastFixture();
    private final SplittableRandom random = new SplittableRandom(3);
    private final NavigableMap<Long, List<KeyChange>> applied = new TreeMap<>();
    private Runnable endRead = () -> {};

    private byte[] find(KeyStep.Builder step) {
        return past.cluster.node(past.node).store().find(step.getKey().toByteArray());
    }

    private long write(KeyStep.Builder... steps) {
        List<byte[]> before = Stream.of(steps).map(this::find).toList();
        long index = past.execute(steps);
        past.cluster.await(() -> past.cluster.node(past.node).store().appliedIndex() >= index);
        for (int i = 0; i < steps.length; i++) {
            if (before.get(i) != null || find(steps[i]) != null) {
                applied.computeIfAbsent(index, _ -> new ArrayList<>())
                        .add(new KeyChange(index, before.get(i), find(steps[i]), KeyChange.Known.ALL));
            }
        }
        return index;
    }

    private static KeyStep.Builder set(String key, int valueBytes) {
        return step(StepKind.SET, key).setValue(ByteString.copyFromUtf8(" \n".repeat(valueBytes / 2)));
    }

    private long writeRandomly(int count) {
        for (int i = 0; i < count; i++) {
            int first = random.nextInt(10);
            write(IntStream.rangeClosed(first, first + random.nextInt(2))
                    .mapToObj(at -> random.nextInt(4) == 0
                            ? step(StepKind.DELETE, "k" + at)
                            : set("k" + at, random.nextInt(200)))
                    .toArray(KeyStep.Builder[]::new));
        }
        past.cluster.passMillis(1_500);
        return applied.lastKey();
    }

    private OldChanges.Page read(OldChanges.Wanted... wanted) {
        endRead.run();
        AtomicReference<OldChanges.Page> page = new AtomicReference<>();
        endRead = past.cluster.node(past.node).history().oldChanges().read(List.of(wanted), page::set);
        past.cluster.await(() -> page.get() != null);
        return page.get();
    }

    private static List<KeyChange> changesIn(OldChanges.Page page, OldChanges.Wanted wanted) {
        List<KeyChange> found = new ArrayList<>();
        RingSearch search = RingSearch.ofRevisions(
                page.changes(),
                wanted.keys(),
                wanted.afterRevision(),
                Math.max(wanted.afterRevision(), page.lastRevision()));
        while (!search.isDone()) {
            Stream.ofNullable(search.step(new TurnBudget(() -> 0))).forEach(found::add);
        }
        return found;
    }

    private static String describe(byte[] record, boolean withValue) {
        return record == null
                ? "absent"
                : "%s=%s created %d revision %d version %d"
                        .formatted(
                                KeyValue.key(record),
                                withValue ? KeyValue.value(record) : "",
                                KeyValue.createRevision(record),
                                KeyValue.revision(record),
                                KeyValue.version(record));
    }

    private static List<String> describe(Stream<KeyChange> changes, boolean withOldValues) {
        return changes.map(change -> change.index() + ": " + describe(change.before(withOldValues), withOldValues)
                        + " to " + describe(change.after(), true))
                .toList();
    }

    /** Checks a page, and returns what is wanted next. */
    private OldChanges.Wanted check(OldChanges.Page page, OldChanges.Wanted wanted) {
        long last = Math.max(wanted.afterRevision(), page.lastRevision());
        Stream<KeyChange> expected = applied.subMap(wanted.afterRevision(), false, last, true).values().stream()
                .flatMap(List::stream)
                .filter(change -> KeyValue.isIn(change.record(), wanted.keys()));
        assertThat(describe(changesIn(page, wanted).stream(), wanted.needsOldValues()))
                .isEqualTo(describe(expected, wanted.needsOldValues()));
        return new OldChanges.Wanted(wanted.keys(), last, wanted.needsOldValues());
    }

    @Test
    void everyChangeIsRebuiltAsTheApplierMadeItInPagesThatFitTheirSlice() {
        past.start(3);
        long last = writeRandomly(200);
        past.startAgain();
        assertThat(past.files("snapshot")).isNotEmpty();

        OldChanges.Wanted[] wanted = {
            new OldChanges.Wanted(new KeyInterval("k3".getBytes(UTF_8), "k7".getBytes(UTF_8)), 0, true),
            new OldChanges.Wanted(ALL, last / 2, false),
            new OldChanges.Wanted(KeyInterval.ofKey("k8".getBytes(UTF_8)), last / 3, true)
        };
        while (wanted[0].afterRevision() < last) {
            OldChanges.Page page = read(wanted);
            assertThat(page.lastRevision()).isGreaterThan(wanted[0].afterRevision());
            wanted = Stream.of(wanted).map(each -> check(page, each)).toArray(OldChanges.Wanted[]::new);
        }

        OldChanges.Page held = read(new OldChanges.Wanted(ALL, 0, true));
        endRead.run();
        past.cluster.await(() -> past.memoryBytes == 0);
        assertThat(held.changes().heldBytes())
                .as("a page that is no longer counted")
                .isZero();
        assertThat(past.memoryBytesPeak).isBetween(1L, PastFixture.SLICE_BYTES);
        assertThat(past.openFiles).isZero();
    }

    @Test
    void oneReadTakesAQuietRangeToThePresent() {
        past.start(3);
        long last = writeRandomly(100);

        OldChanges.Page page = read(new OldChanges.Wanted(QUIET, 0, true));

        assertThat(page.lastRevision()).isGreaterThanOrEqualTo(last);
        assertThat(page.changes().heldBytes()).isZero();
    }

    @Test
    void aRevisionWhoseOldValuesExceedTheSliceFailsOnlyThoseWhoNeedThem() {
        past.start(3);
        IntStream.range(0, 3).forEach(at -> write(set("k" + at, 1_000)));
        long deleted = write(step(StepKind.DELETE, "k0"), step(StepKind.DELETE, "k1"), step(StepKind.DELETE, "k2"));
        OldChanges.Wanted withValues = new OldChanges.Wanted(ALL, deleted - 1, true);
        OldChanges.Wanted without = new OldChanges.Wanted(ALL, deleted - 1, false);

        OldChanges.Page page = read(withValues, without);

        assertThat(check(page, without).afterRevision()).isEqualTo(deleted);
        assertThatThrownBy(() -> check(page, withValues)).isInstanceOf(Versions.GoneException.class);
    }

    @Test
    void noReadCrossesAGapInTheLog() {
        past.start(3);
        long beforeGap = writeRandomly(20);
        past.cluster.kill(past.node);
        long afterGap = past.fill(60);
        past.startAgain();

        OldChanges.Wanted wanted = new OldChanges.Wanted(QUIET, 0, false);
        OldChanges.Page page = read(wanted);
        for (int i = 0; i < 3 && page.gapEnd() == 0; i++) {
            assertThat(page.lastRevision()).isBetween(beforeGap, beforeGap + 5);
            page = read(check(page, wanted));
        }

        assertThat(page.gapEnd()).isBetween(beforeGap + 10, afterGap);
        assertThat(read(new OldChanges.Wanted(QUIET, page.gapEnd(), false)).gapEnd())
                .isZero();
    }

    @Test
    void aChangeWithoutASnapshotBeforeItIsKnownToBeLost() {
        past.bytesMax = "0";
        past.snapshots = "everyLogBytes: 8 KiB, keepLogBytes: 1 MiB";
        past.start(3);
        long first = write(set("k0", 10));
        writeRandomly(100);
        OldChanges.Wanted wanted = new OldChanges.Wanted(ALL, first - 1, false);
        // The log still begins with the empty store, so the events are whole.
        assertThat(check(read(wanted), wanted).afterRevision()).isGreaterThan(first);

        past.snapshots = "everyLogBytes: 8 KiB, keepLogBytes: 16 KiB";
        past.startAgain();
        past.fill(60);
        long oldest = read(wanted).gapEnd();
        OldChanges.Wanted later = new OldChanges.Wanted(ALL, oldest, false);

        assertThat(changesIn(read(later), later))
                .isNotEmpty()
                .allSatisfy(change ->
                        assertThatThrownBy(() -> change.before(false)).isInstanceOf(Versions.GoneException.class));
        assertThat(read(new OldChanges.Wanted(QUIET, oldest, false)).lastRevision())
                .isGreaterThanOrEqualTo(past.states.lastKey());
    }

    @Test
    void aPurgeEmptiesAPageThatIsBeingDelivered() {
        past.start(3);
        long last = writeRandomly(5);
        OldChanges.Page page = read(new OldChanges.Wanted(ALL, 0, true));
        assertThat(page.changes().heldBytes()).isPositive();

        ClientRequest.Builder purge = ClientRequest.newBuilder()
                .setHistory(HistoryRequest.newBuilder().setPurgeRevision(last));
        while (past.send(Identity.ROOT, purge).get().getHistory().getPurge().getState() != PurgeReply.State.PURGED) {
            past.cluster.passMillis(1);
        }

        assertThat(page.changes().heldBytes()).isZero();
        past.set("other", "v");
        assertThat(read(new OldChanges.Wanted(ALL, 0, true)).gapEnd()).isGreaterThanOrEqualTo(last);
    }

    @Test
    void aReadGivesUpIfTheLogStageOpensNoFile() {
        past.start(3);
        writeRandomly(5);
        past.cluster.hold("journal");

        assertThat(read(new OldChanges.Wanted(ALL, 0, true)).isStalled()).isTrue();
    }

    @Test
    void aNativeWatchReadsTheHistoryAfterSnapshotsAndARestart() {
        past.start(3);
        long first = past.set("first", "v");
        past.fill(60);
        past.startAgain();

        ClientRequest.Builder watch = ClientRequest.newBuilder()
                .setWatch(WatchRequest.newBuilder().setAfterIndex(first - 1).setWaitMillis(1_000));
        ClientReply reply = past.send(Identity.UNSECURED, watch).get();

        assertThat(reply.getWatch().getChangesList())
                .first()
                .matches(change -> change.getVersion().getRevision() == first);
    }
}
