package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.DIRECTORY;
import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.replace;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.raft.EntryId;
import io.tenure.storage.disk.CrashDisk;
import io.tenure.storage.format.CorruptionException;
import io.tenure.storage.format.MetadataFiles;
import io.tenure.storage.snapshot.SampleHeaders;
import io.tenure.storage.snapshot.SnapshotFileTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** One pass finds any corruption, and the journal's concurrent changes are never mistaken for it. */
@ParameterizedClass(name = "preallocateLog: {0}")
@ValueSource(booleans = {false, true})
final class ScrubTest {
    private static final int LAST = 47;
    private static final int COMMITTED = 45;

    private final JournalLimits limits;
    private final CrashDisk disk = new CrashDisk();
    private final List<String> badMetadata = new ArrayList<>();
    private Journal journal;

    ScrubTest(boolean preallocates) {
        limits = new JournalLimits(120, 1 << 20, preallocates);
    }

    @BeforeEach
    void fill() throws IOException {
        journal = JournalFixture.open(disk, limits);
        for (int i = 1; i <= LAST; i++) {
            write(journal, append(i, i, set(i, i / 15)));
        }
        takeSnapshot(20);
        assertThat(journal.compact(15).index()).isPositive();
        journal.recordCommit(COMMITTED);
    }

    private void takeSnapshot(long index) throws IOException {
        long term = journal.read(index, 1).get(0).term();
        SnapshotHeader header = SampleHeaders.of(new EntryId(index, term), 0, 0, 0);
        SnapshotFileTest.write(disk, header, List.of(), Map.of("a", "" + index));
        assertThat(journal.adoptSnapshot()).isEqualTo(header.last());
    }

    private Scrub scrub() {
        return new Scrub(disk, DIRECTORY, badMetadata::add);
    }

    private static int pass(Scrub scrub) {
        int steps = 1;
        while (!scrub.step(50)) {
            steps++;
            assertThat(steps).isLessThan(1_000);
        }
        return steps;
    }

    /** Scrubs once with the file's contents replaced, and returns the location of the corruption, or null. */
    private String scrubWith(String file, byte[] content) {
        byte[] good = disk.content(file);
        disk.setContent(file, content);
        badMetadata.clear();
        try (Scrub scrub = scrub()) {
            pass(scrub);
            return badMetadata.isEmpty() ? null : badMetadata.get(0);
        } catch (CorruptionException e) {
            assertThat(e.getMessage()).startsWith("Corrupt data: " + e.location() + ": ");
            return e.location();
        } finally {
            disk.setContent(file, good);
        }
    }

    private static byte[] flipped(byte[] good, int at, int bit) {
        byte[] bad = good.clone();
        bad[at] ^= (byte) (1 << bit);
        return bad;
    }

    @Test
    void intactFilesAreVerifiedInSmallSteps() {
        try (Scrub scrub = scrub()) {
            assertThat(pass(scrub)).isGreaterThan(20);
            assertThat(scrub.bytes()).isGreaterThan(2_000);
            assertThat(pass(scrub)).isGreaterThan(20);
        }
        assertThat(badMetadata).isEmpty();
    }

    @Test
    @Tag("full")
    void everyFlippedBitInCommittedDataIsFound() {
        int files = 0;
        for (String file : disk.contents().keySet()) {
            byte[] good = disk.content(file);
            int end = safeBytes(file, good);
            files += end > 0 ? 1 : 0;
            for (int at = 0; at < end; at++) {
                int bit = at % 8;
                assertThat(scrubWith(file, flipped(good, at, bit)))
                        .as("%s, bit %d of byte %d", file, bit, at)
                        .isNotNull()
                        .startsWith(file.replaceAll("idx$", "txt"));
            }
        }
        // Both copies of the metadata, the snapshot, the active segment and several rolled ones.
        assertThat(files).isGreaterThan(9);
    }

    /** Returns how many bytes of the file are scrubbed: in the active segment, only those of committed entries. */
    private int safeBytes(String file, byte[] good) {
        long entries = COMMITTED - currentFirstIndex() + 1;
        if (file.endsWith("/logs.idx")) {
            return (int) entries * 48;
        }
        if (!file.endsWith("/logs.txt")) {
            return file.endsWith("/lock") ? 0 : good.length;
        }
        int end = 0;
        for (long left = entries; left > 0; end++) {
            left -= good[end] == '\n' ? 1 : 0;
        }
        return end;
    }

    private long currentFirstIndex() {
        return LAST
                - new String(disk.content(DIRECTORY + "/logs.txt"), StandardCharsets.UTF_8)
                        .stripTrailing()
                        .lines()
                        .count()
                + 1;
    }

    @Test
    void corruptionAboveTheCommitIndexIsLeftToRecovery() {
        for (String file : List.of(DIRECTORY + "/logs.txt", DIRECTORY + "/logs.idx")) {
            byte[] good = disk.content(file);
            assertThat(safeBytes(file, good)).isBetween(1, good.length - 2);
            for (int at = safeBytes(file, good); at < good.length; at++) {
                assertThat(scrubWith(file, flipped(good, at, at % 8))).isNull();
            }
        }
    }

    @Test
    void aTruncatedFileIsFound() {
        for (String file : disk.contents().keySet()) {
            byte[] good = disk.content(file);
            int end = safeBytes(file, good);
            for (int size = 0; size < end; size += 7) {
                byte[] truncated = Arrays.copyOf(good, size);
                assertThat(scrubWith(file, truncated))
                        .as("%s truncated to %d", file, size)
                        .isNotNull();
            }
        }
    }

    @Test
    void aMissingFileIsFound() throws IOException {
        for (String file : disk.contents().keySet()) {
            if (file.endsWith("/lock")) {
                continue;
            }
            byte[] good = disk.content(file);
            disk.delete(file);
            badMetadata.clear();
            try (Scrub scrub = scrub()) {
                if (file.contains("metadata")) {
                    pass(scrub);
                    assertThat(badMetadata).containsExactly(file + ": it is missing");
                } else {
                    assertThatThrownBy(() -> pass(scrub))
                            .as(file)
                            .isInstanceOf(CorruptionException.class)
                            .hasMessageContaining(file.replaceAll("idx$", ""))
                            .hasMessageContaining("missing");
                }
            } finally {
                disk.setContent(file, good);
            }
        }
    }

    @Test
    void theJournalRepairsMetadataFromMemory() {
        for (String name : List.of(MetadataFiles.NAME, MetadataFiles.COPY_NAME)) {
            disk.setContent(DIRECTORY + '/' + name, new byte[] {1, 2, 3});
        }
        try (Scrub scrub = scrub()) {
            assertThat(pass(scrub)).isOne();
            assertThat(badMetadata).hasSize(1);
            journal.repairMetadata();
            assertThat(pass(scrub)).isGreaterThan(20);
            assertThat(badMetadata).hasSize(1);
        }
        journal.close();
        journal = JournalFixture.open(disk, limits);
        assertThat(journal.recovery().commitIndex()).isEqualTo(COMMITTED);
    }

    /** Rolls, truncations, compactions and new snapshots between any two steps. */
    @Test
    void concurrentJournalChangesAreNotReportedAsCorruption() throws IOException {
        Random random = new Random(3);
        int passes = 0;
        long last = LAST;
        long term = 3;
        try (Scrub scrub = scrub()) {
            for (int i = 100; i < 6_000; i++) {
                long safe = journal.storedCommit();
                switch (random.nextInt(14)) {
                    case 0 -> {
                        term++;
                        last = safe + 1 + random.nextInt((int) (last - safe) + 1);
                        write(journal, replace(i, last, set(i, term)));
                    }
                    case 1 -> journal.recordCommit(Math.max(safe, last - 3));
                    case 2 -> {
                        if (safe > journal.snapshot().index() && random.nextInt(10) == 0) {
                            takeSnapshot(safe);
                            journal.compact(safe - random.nextInt(30));
                        }
                    }
                    case 3, 4 -> write(journal, append(i, ++last, set(i, term)));
                    default -> passes += scrub.step(100) ? 1 : 0;
                }
            }
        }
        assertThat(passes).isGreaterThan(20);
        assertThat(badMetadata).isEmpty();
    }

    /**
     * The scrub reads a segment that ends above the commit index. The log is then truncated and rewritten, so that the
     * next segment starts elsewhere, and the commit index passes both.
     */
    @Test
    void aMovedSegmentBoundaryIsNotReportedAsCorruption() {
        boolean passIsOver = false;
        for (int steps = 0; !passIsOver; steps++) {
            CrashDisk otherDisk = new CrashDisk();
            Journal truncated = JournalFixture.open(otherDisk, limits);
            for (int i = 1; i <= 12; i++) {
                write(truncated, append(i, i, set(i, 1)));
            }
            truncated.recordCommit(2);
            try (Scrub scrub = new Scrub(otherDisk, DIRECTORY, badMetadata::add)) {
                for (int step = 0; step < steps && !passIsOver; step++) {
                    passIsOver = scrub.step(50);
                }
                write(truncated, replace(13, 3, set(3, 2)));
                for (int i = 4; i <= 12; i++) {
                    write(truncated, append(10 + i, i, set(1_000_000 * i, 2)));
                }
                truncated.recordCommit(12);
                pass(scrub);
            }
        }
        assertThat(badMetadata).isEmpty();
    }

    /** Without metadata the start of the log is unknown, so the log is not verified. */
    @Test
    void aScrubPassWithoutMetadataDoesNotCountAsComplete() {
        try (Scrub scrub = scrub()) {
            assertThat(scrub.hasVerifiedAll()).isFalse();
            pass(scrub);
            assertThat(scrub.hasVerifiedAll()).isTrue();
            byte[] metadata = disk.content(DIRECTORY + "/metadata.txt");
            byte[] copy = disk.content(DIRECTORY + "/metadata.copy.txt");
            for (int goodSteps : new int[] {0, 1, 3}) {
                for (int step = 0; step < goodSteps; step++) {
                    assertThat(scrub.step(50)).isFalse();
                }
                disk.setContent(DIRECTORY + "/metadata.txt", new byte[0]);
                disk.setContent(DIRECTORY + "/metadata.copy.txt", new byte[0]);
                pass(scrub);
                assertThat(scrub.hasVerifiedAll())
                        .as("%d good steps", goodSteps)
                        .isFalse();
                disk.setContent(DIRECTORY + "/metadata.txt", metadata);
                disk.setContent(DIRECTORY + "/metadata.copy.txt", copy);
                pass(scrub);
                assertThat(scrub.hasVerifiedAll()).isTrue();
            }
        }
    }
}
