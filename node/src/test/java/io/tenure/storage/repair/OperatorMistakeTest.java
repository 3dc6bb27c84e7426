package io.tenure.storage.repair;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.raft.Entry;
import io.tenure.raft.HardState;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalFixture;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Operator mistakes, which may hit all nodes at once. Nothing is truncated, deleted or recreated until peers have shown
 * that they have the data, so putting the original files back restores the node completely.
 */
final class OperatorMistakeTest {
    private static final int LAST = 12;
    private static final List<String> METADATA = List.of("metadata.txt", "metadata.copy.txt");

    private final List<Entry> entries = new ArrayList<>();
    private CrashDisk good;

    /** A change to some files. If {@code change} returns null, the file is deleted. */
    private record Mistake(String name, List<String> files, UnaryOperator<byte[]> change) {}

    private static Stream<Mistake> mistakes() {
        UnaryOperator<byte[]> emptied = bytes -> new byte[0];
        UnaryOperator<byte[]> removed = bytes -> null;
        UnaryOperator<byte[]> halved = bytes -> Arrays.copyOf(bytes, bytes.length / 2);
        UnaryOperator<byte[]> savedOnWindows =
                bytes -> text(bytes).replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8);
        UnaryOperator<byte[]> edited =
                bytes -> text(bytes).replace("value", "price").getBytes(StandardCharsets.UTF_8);
        List<String> log = List.of("logs.txt", "logs.idx");
        List<String> texts = List.of("logs.txt", "metadata.txt", "metadata.copy.txt");
        return Stream.of(
                new Mistake(": > logs.txt", List.of("logs.txt"), emptied),
                new Mistake("truncate logs.txt", List.of("logs.txt"), halved),
                new Mistake("rm logs.txt", List.of("logs.txt"), removed),
                new Mistake("CRLF", List.of("logs.txt"), savedOnWindows),
                new Mistake("sed -i", List.of("logs.txt"), edited),
                new Mistake(": > logs.idx", List.of("logs.idx"), emptied),
                new Mistake("truncate logs.idx", List.of("logs.idx"), halved),
                new Mistake("rm logs.idx", List.of("logs.idx"), removed),
                new Mistake(": > logs.*", log, emptied),
                new Mistake("truncate logs.*", log, halved),
                new Mistake("rm logs.*", log, removed),
                new Mistake(": > metadata*", METADATA, emptied),
                new Mistake("rm metadata*", METADATA, removed),
                new Mistake("CRLF in metadata*", METADATA, savedOnWindows),
                new Mistake(": > *.txt", texts, emptied),
                new Mistake("rm *.txt", texts, removed));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    @BeforeEach
    void writeAndStop() {
        CrashDisk disk = new CrashDisk();
        for (int i = 1; i <= LAST; i++) {
            entries.add(JournalFixture.set(i, 1));
        }
        Journal journal = JournalFixture.open(disk);
        JournalFixture.write(journal, JournalFixture.state(1, 1, 1));
        JournalFixture.write(journal, JournalFixture.append(2, 1, entries.toArray(Entry[]::new)));
        journal.recordCommit(LAST);
        journal.close();
        good = disk;
    }

    @Test
    void noFileIsChangedUntilPeersConfirmThatTheyHaveTheLostData() {
        assertThat(mistakes()).allSatisfy(mistake -> {
            CrashDisk disk = good.afterCrash(Unsynced.SURVIVES, new Random(1));
            Map<String, byte[]> copies = new TreeMap<>();
            for (String file : mistake.files()) {
                byte[] copy = disk.content(DIRECTORY + '/' + file);
                copies.put(DIRECTORY + '/' + file, copy);
                byte[] changed = mistake.change().apply(copy);
                if (changed == null) {
                    disk.remove(DIRECTORY + '/' + file);
                } else {
                    disk.setContent(DIRECTORY + '/' + file, changed);
                }
            }
            Map<String, String> before = disk.contents();
            for (int start = 1; start <= 2; start++) {
                assertThatThrownBy(() -> JournalFixture.open(disk)).isInstanceOf(CorruptionException.class);
                try (Repair repair = Repair.open(disk, DIRECTORY, JournalFixture.IDENTITY, RepairFixture.LOST)) {
                    assertThat(repair.isDone()).isFalse();
                    assertThat(repair.needs()).isNotEmpty();
                    assertThat(repair.problems()).isNotEmpty();
                }
                assertThat(disk.contents()).as("start %s", start).isEqualTo(before);
            }
            copies.forEach(disk::setContent);
            assertOpensIntact(disk);
        });
    }

    /** A running node knows its last index, so it can fetch exactly the missing entries from its peers. */
    @Test
    void aNodeThatKnowsItsLastIndexNeedNotRejoin() {
        CrashDisk disk = good.afterCrash(Unsynced.SURVIVES, new Random(1));
        disk.setContent(JournalFixture.TEXT, new byte[0]);
        try (Repair repair = Repair.open(disk, DIRECTORY, JournalFixture.IDENTITY, knowing(LAST))) {
            assertThat(repair.needs()).containsExactly(new MissingData.Entries(1, LAST));
            assertThat(repair.offer(RepairFixture.ofPeer(entries, 1, LAST), 0)).isTrue();
            assertThat(repair.isDone()).isTrue();
        }
        assertOpensIntact(disk);
    }

    /** logrotate copies the file and empties it, and the node continues to write after the resulting hole. */
    @Test
    void aRotatedLogIsRestoredFromItsCopy() {
        CrashDisk disk = good.afterCrash(Unsynced.SURVIVES, new Random(1));
        byte[] whole = disk.content(JournalFixture.TEXT);
        int rotated = entries.stream().limit(LAST - 3).mapToInt(Entry::length).sum();
        byte[] behindGap = whole.clone();
        Arrays.fill(behindGap, 0, rotated, (byte) 0);
        for (byte[] left : List.of(new byte[0], behindGap)) {
            CrashDisk after = good.afterCrash(Unsynced.SURVIVES, new Random(1));
            after.setContent(JournalFixture.TEXT, left);
            after.setContent(DIRECTORY + "/logs.txt.0", "SET of another 1\n".getBytes(StandardCharsets.UTF_8));
            after.setContent(DIRECTORY + "/logs.txt.1", left.length == 0 ? whole : Arrays.copyOf(whole, rotated));
            try (Repair repair = Repair.open(after, DIRECTORY, JournalFixture.IDENTITY, knowing(LAST))) {
                assertThat(repair.isDone()).as("%s", repair.problems()).isTrue();
            }
            assertOpensIntact(after);
        }
    }

    /** New leaders appended NO-OPs to the emptied file. The node was then stopped, and the older copy was put back. */
    @Test
    void noOpsWrittenAfterARestoredLogCopyWasTakenAreReconstructed() {
        CrashDisk disk = good.afterCrash(Unsynced.SURVIVES, new Random(1));
        byte[] copy = disk.content(JournalFixture.TEXT);
        Journal journal = JournalFixture.open(disk);
        for (long term = 2; term <= 4; term += 2) {
            entries.add(LineEncoder.noOp(term));
            JournalFixture.write(journal, JournalFixture.state(term, term, 1));
            JournalFixture.write(
                    journal, JournalFixture.append(term + 1, entries.size(), entries.get(entries.size() - 1)));
        }
        journal.recordCommit(entries.size());
        journal.close();
        disk.setContent(JournalFixture.TEXT, copy);
        try (Repair repair = Repair.open(disk, DIRECTORY, JournalFixture.IDENTITY, knowing(entries.size()))) {
            assertThat(repair.isDone()).as("%s", repair.problems()).isTrue();
        }
        assertOpensIntact(disk);
    }

    private static LostMetadata knowing(long lastIndex) {
        return new LostMetadata(77, HardState.forgotten(3000), true, true, lastIndex, false);
    }

    private void assertOpensIntact(CrashDisk disk) {
        try (Journal journal = JournalFixture.open(disk)) {
            assertThat(JournalFixture.describe(JournalFixture.readAll(journal)))
                    .isEqualTo(JournalFixture.describe(entries));
            assertThat(journal.recovery().hardState().rejoining()).isFalse();
            assertThat(journal.recovery().tagsLostUpTo()).isZero();
        }
    }
}
