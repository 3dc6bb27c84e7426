package io.tenure.storage.repair;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.HardState;
import io.tenure.raft.Persist;
import io.tenure.raft.SnapshotChunk;
import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.disk.CrashDisk.Unsynced;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.StorageException;
import io.tenure.storage.format.TimeFile;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalCheck;
import io.tenure.storage.wal.JournalFixture;
import io.tenure.storage.wal.JournalLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Corrupts each file of a directory with fifty entries, several segments and a snapshot, and repairs it from a peer.
 */
final class RepairTest {
    private static final JournalLimits LIMITS = new JournalLimits(180, 1 << 20);
    private static final int LAST = 50;
    private static final int COMMITTED = 44;
    private static final EntryId SNAPSHOT = new EntryId(25, 1);
    private static final EntryId PEER_SNAPSHOT = new EntryId(40, 2);

    private final CrashDisk disk = new CrashDisk();
    private final List<Entry> entries = new ArrayList<>();
    private byte[] peerSnapshot;

    @BeforeEach
    void fill() throws IOException {
        Random random = new Random(1);
        for (int i = 1; i <= LAST; i++) {
            entries.add(i % 10 == 1 ? LineEncoder.noOp(i / 17) : set(i, i / 17));
        }
        CrashDisk peer = new CrashDisk();
        JournalFixture.open(peer).close();
        takeSnapshot(peer, PEER_SNAPSHOT);
        peerSnapshot = peer.content(DIRECTORY + "/snapshot.tmp");

        Journal journal = JournalFixture.open(disk, LIMITS);
        JournalFixture.write(journal, JournalFixture.state(1, 2, 1));
        for (int at = 0; at < LAST; ) {
            int count = Math.min(LAST - at, 1 + random.nextInt(4));
            journal.write(List.of(new Persist(2, null, 0, at + 1, entries.subList(at, at + count), null)));
            at += count;
            if (at >= 30 && journal.snapshot().equals(EntryId.NONE)) {
                takeSnapshot(disk, SNAPSHOT);
                journal.adoptSnapshot();
                assertThat(journal.compact(20).index()).isBetween(8L, 19L);
            }
        }
        journal.recordCommit(COMMITTED);
        journal.close();
        assertThat(files(disk)).hasSizeGreaterThanOrEqualTo(9);
    }

    private static void takeSnapshot(Disk disk, EntryId last) throws IOException {
        Map<String, String> values = new TreeMap<>(Map.of("a", "of " + last.index(), "b", "é", "c", "3"));
        SnapshotFileTest.write(disk, SampleHeaders.of(last, 2500, 0, 0), List.of(), values);
    }

    private static List<String> files(CrashDisk disk) {
        return disk.contents().keySet().stream()
                .filter(name -> name.matches(".*(txt|idx)"))
                .toList();
    }

    private CrashDisk copy() {
        return disk.afterCrash(Unsynced.SURVIVES, new Random(1));
    }

    /** Offers the missing data until the repair is done, and returns the number of rounds. */
    private int repair(CrashDisk left, long peerCommit) {
        int rounds = 0;
        try (Repair repair = RepairFixture.repair(left)) {
            while (!repair.isDone()) {
                assertThat(++rounds)
                        .as("%s %s", repair.needs(), repair.problems())
                        .isLessThan(10);
                for (MissingData need : repair.needs()) {
                    if (need instanceof MissingData.Entries range) {
                        int end = (int) Math.min(LAST, range.lastIndex() + 1);
                        repair.offer(RepairFixture.ofPeer(entries, range.firstIndex(), end), peerCommit);
                    } else if (need instanceof MissingData.Snapshot snapshot) {
                        assertThat(snapshot.lowestIndex()).isLessThanOrEqualTo(PEER_SNAPSHOT.index());
                        offerSnapshot(repair);
                    }
                }
            }
        }
        return rounds;
    }

    private void offerSnapshot(Repair repair) {
        for (int at = 0; at < peerSnapshot.length; at += 50) {
            byte[] bytes = Arrays.copyOfRange(peerSnapshot, at, Math.min(at + 50, peerSnapshot.length));
            repair.offerSnapshot(new SnapshotChunk(PEER_SNAPSHOT, peerSnapshot.length, at, bytes));
        }
    }

    /** Opens the journal and compares all it holds; returns the last index. */
    private long check(CrashDisk left, String where) {
        SnapshotFileTest.Seen seen = new SnapshotFileTest.Seen();
        try (Journal journal =
                Journal.open(left, DIRECTORY, JournalFixture.IDENTITY, LIMITS, JournalFixture.random(), seen)) {
            long first = journal.base().index() + 1;
            List<Entry> found = new ArrayList<>();
            while (first + found.size() <= journal.lastIndex()) {
                found.addAll(journal.read(first + found.size(), 1000));
            }
            assertThat(JournalFixture.describe(found))
                    .as(where)
                    .isEqualTo(JournalFixture.describe(entries.subList((int) first - 1, (int) journal.lastIndex())));
            assertThat(seen.all).as(where).contains("a=of " + journal.snapshot().index(), "b=é", "c=3");
            assertThat(journal.recovery().tagsLostUpTo()).as(where).isZero();
            assertThat(journal.recovery().commitIndex()).as(where).isBetween(SNAPSHOT.index(), (long) COMMITTED);
            assertThat(journal.recovery().hardState()).as(where).isEqualTo(new HardState(2, 1, 2500));
            return journal.lastIndex();
        } finally {
            assertThat(JournalCheck.check(left, DIRECTORY).problems()).as(where).isEmpty();
        }
    }

    /**
     * No peer has the corrupt entry any more, but the local snapshot covers it, so the segments up to there can be
     * deleted.
     */
    @Test
    void corruptSegmentsThatTheSnapshotCoversCanBeDropped() {
        int dropped = 0;
        for (String file : files(disk)) {
            if (!file.matches(".*logs-.*txt")) {
                continue;
            }
            CrashDisk left = copy();
            left.setContent(DIRECTORY + "/snapshot.txt", peerSnapshot);
            flip(left, file, 2);
            long first = Long.parseLong(file.replaceAll(".*logs-(\\d+)\\.txt", "$1"));
            try (Repair repair = RepairFixture.repair(left)) {
                assertThat(repair.needs()).containsExactly(new MissingData.Entries(first, first));
                boolean isDropped = repair.dropCovered();
                assertThat(repair.isDone()).isEqualTo(isDropped);
                assertThat(isDropped && first > PEER_SNAPSHOT.index()).as(file).isFalse();
                dropped += isDropped ? 1 : 0;
                if (!isDropped) {
                    continue;
                }
            }
            assertThat(check(left, file)).isEqualTo(LAST);
        }
        assertThat(dropped).isPositive();
    }

    @Test
    void aRepairWithAPeersSnapshotMarksTheDataAsACopy() {
        CrashDisk corrupt = copy();
        flip(corrupt, DIRECTORY + "/snapshot.txt", 400);

        RepairFixture.crashAtEveryCall(corrupt, 2, LAST, left -> repair((CrashDisk) left, LAST), (left, where) -> {
            try (Journal journal = JournalFixture.open(left, LIMITS)) {
                assertThat(journal.snapshot()).as(where).isEqualTo(PEER_SNAPSHOT);
                assertThat(journal.copyMark().isSet()).as(where).isTrue();
            }
        });
    }

    /** Without the time, a node that is elected after its repair would let all keys live much longer. */
    @Test
    void theClusterTimeSurvivesARepairOnlyIfThatRestoresTheOwnEntries() throws IOException {
        TimeReading time = TimeReading.of(2, 12_830);
        new TimeFile(disk, DIRECTORY).write(time);
        String segment = files(disk).stream()
                .filter(file -> file.matches(".*logs-.*txt"))
                .sorted()
                .findFirst()
                .orElseThrow();

        CrashDisk proven = copy();
        flip(proven, segment, 2);
        repair(proven, COMMITTED);
        assertThat(new TimeFile(proven, DIRECTORY).read(TimeReading.ZERO)).isEqualTo(time);

        assertThat(timeAfterLosing(segment)).as("committed entries").isEqualTo(time);
        String uncommitted = files(disk).stream()
                .filter(file -> file.matches(".*logs-.*txt"))
                .max(Comparator.comparingLong(file -> Long.parseLong(file.replaceAll(".*logs-|[.]txt", ""))))
                .orElseThrow();
        assertThat(timeAfterLosing(uncommitted)).isEqualTo(TimeReading.ZERO);
    }

    /** Empties a segment and its index, so that no checksum can confirm the replacements. */
    private TimeReading timeAfterLosing(String segment) {
        CrashDisk left = copy();
        left.setContent(segment, new byte[0]);
        left.setContent(segment.replace(".txt", ".idx"), new byte[0]);
        repair(left, LAST);
        return new TimeFile(left, DIRECTORY).read(TimeReading.ZERO);
    }

    /** A request that changed nothing is logged as a NO-OP, so that a delayed copy of it cannot take effect. */
    @Test
    void aRepairRemembersThatTheRequestIdOfANoOpIsLost() {
        List<Entry> log = List.of(
                LineEncoder.noOp(1),
                LineEncoder.formatUpgrade(2, 1),
                set(3, 1),
                set(4, 1),
                set(5, 1),
                LineEncoder.noOp(1),
                LineEncoder.noOp(1));
        CrashDisk running = new CrashDisk();
        CrashDisk left;
        try (Journal journal = JournalFixture.open(running)) {
            JournalFixture.write(journal, JournalFixture.state(1, 1, 1));
            JournalFixture.write(journal, JournalFixture.append(2, 1, log.toArray(Entry[]::new)));
            JournalFixture.write(journal, JournalFixture.append(3, 8, set(8, 1)));
            left = running.afterCrash(Unsynced.SURVIVES, new Random(1));
        }
        flip(left, JournalFixture.TEXT, 8 * (log.get(0).length() + log.get(1).length() + 5));
        byte[] records = left.content(JournalFixture.INDEX);
        Arrays.fill(records, 5 * IndexRecord.LENGTH, 6 * IndexRecord.LENGTH, (byte) 0);
        left.setContent(JournalFixture.INDEX, records);

        RepairFixture.repairFrom(left, log, log.size());

        try (Journal journal = JournalFixture.open(left)) {
            assertThat(journal.recovery().tagsLostUpTo())
                    .as("the checksum of record 7 depends on record 6")
                    .isEqualTo(7);
        }
    }

    private static void flip(CrashDisk left, String file, int bit) {
        byte[] bytes = left.content(file);
        bytes[bit / 8] ^= (byte) (1 << bit % 8);
        left.setContent(file, bytes);
    }

    /** The node must assume that it has lost its vote, its lease promises and any of the request IDs. */
    @Test
    void withoutMetadataANodeWithItsWholeLogKeepsItAndRejoins() {
        CrashDisk left = new CrashDisk();
        Journal whole = JournalFixture.open(left, LIMITS);
        JournalFixture.write(whole, JournalFixture.state(1, 2, 1));
        JournalFixture.write(whole, JournalFixture.append(2, 1, entries.toArray(Entry[]::new)));
        whole.close();
        loseMetadata(left);
        try (Journal journal = JournalFixture.open(left, LIMITS)) {
            assertThat(journal.lastIndex()).isEqualTo(LAST);
            assertThat(journal.recovery().hardState())
                    .isEqualTo(new HardState(entries.get(LAST - 1).term(), HardState.NO_VOTE, 3000, true));
            assertThat(journal.recovery().tagsLostUpTo()).isGreaterThanOrEqualTo(LAST);
        }
        assertThat(JournalCheck.check(left, DIRECTORY).problems()).isEmpty();
    }

    /** Only the metadata had the term before the log's first entry, and a guess could be wrong. */
    @Test
    void withoutMetadataANodeWithACompactedLogKeepsItsSnapshotAndRejoins() {
        CrashDisk left = copy();
        loseMetadata(left);
        try (Journal journal = JournalFixture.open(left, LIMITS)) {
            assertThat(journal.base()).isEqualTo(SNAPSHOT);
            assertThat(journal.lastIndex()).isEqualTo(SNAPSHOT.index());
            assertThat(journal.recovery().hardState().rejoining()).isTrue();
            assertThat(journal.recovery().incarnation()).isEqualTo(77);
            assertThat(journal.recovery().commitIndex()).isEqualTo(SNAPSHOT.index());
        }
        assertThat(JournalCheck.check(left, DIRECTORY).problems()).isEmpty();
    }

    private void loseMetadata(CrashDisk left) {
        for (String name : List.of("metadata.txt", "metadata.copy.txt")) {
            flip(left, DIRECTORY + '/' + name, 77);
        }
        repair(left, 0);
    }

    @Test
    @Tag("full")
    void everyFlippedBitLeavesTheDataIntactOrIsRepaired() {
        int stride = Integer.getInteger("journal.flip.stride", 13);
        int flips = 0;
        int repaired = 0;
        for (String file : files(disk)) {
            int bits = disk.content(file).length * 8;
            for (int bit = 0; bit < bits; bit += stride) {
                String where = file + " bit " + bit;
                CrashDisk left = copy();
                flip(left, file, bit);
                flips++;
                boolean opens = true;
                try {
                    JournalFixture.open(left.afterCrash(Unsynced.SURVIVES, new Random(1)), LIMITS);
                } catch (StorageException e) {
                    opens = false;
                }
                if (!opens) {
                    assertThat(repair(left, flips % 2 == 0 ? 0 : LAST))
                            .as(where)
                            .isPositive();
                    repaired++;
                    assertThat(check(left, where)).as(where).isEqualTo(LAST);
                } else {
                    long last = check(left, where);
                    assertThat(last)
                            .as(where)
                            .isGreaterThanOrEqualTo(
                                    JournalCheck.check(disk, DIRECTORY).syncedUpTo());
                }
            }
        }
        assertThat(flips).isGreaterThan(1_000);
        assertThat(repaired).isGreaterThan(flips / 2);
    }
}
