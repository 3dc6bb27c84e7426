package io.tenure.bench.fault.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileCorrupterTest {
    private static final int RECORD = 48;

    @TempDir
    Path folder;

    @BeforeEach
    void files() throws IOException {
        Files.write(folder.resolve("logs-1.txt"), new byte[700]);
        Files.write(folder.resolve("logs-1.idx"), new byte[10 * RECORD]);
        Files.write(folder.resolve("logs.txt"), new byte[300]);
        Files.write(folder.resolve("logs.idx"), new byte[5 * RECORD]);
        Files.write(folder.resolve("logs.idx.tmp"), new byte[1]);
        Files.writeString(folder.resolve("metadata.txt"), "format 1\ncommitted 12\nwrite 3\n");
        Files.writeString(folder.resolve("metadata.copy.txt"), "format 1\ncommitted 12\nwrite 2\n");
    }

    @Test
    void aFlipChangesOneBitAndItsRepairIsDetected() throws Exception {
        Set<Path> hit = new HashSet<>();
        FileCorrupter corrupter = new FileCorrupter(folder, new Random(1), file -> {});
        for (int i = 0; i < 50; i++) {
            FileCorrupter.Flip flip = corrupter.flip(FileCorrupter.Target.LOG);
            byte[] bytes = Files.readAllBytes(flip.file());
            assertThat(Integer.bitCount(bytes[(int) flip.offset()] & 0xff)).isEqualTo(1);
            assertThat(flip.isRepaired()).isFalse();
            bytes[(int) flip.offset()] = flip.before();
            assertThat(bytes).containsOnly(0);
            Files.write(flip.file(), bytes);
            assertThat(flip.isRepaired()).isTrue();
            hit.add(flip.file().getFileName());
        }
        assertThat(hit).containsExactlyInAnyOrder(Path.of("logs-1.txt"), Path.of("logs.txt"));
    }

    @Test
    void aPaddedLogIsTruncatedWithinItsLines() throws Exception {
        Path log = Files.writeString(folder.resolve("logs.txt"), "NO-OP 1\n" + " ".repeat(1000));
        new FileCorrupter(folder, new Random(1), file -> {}).cutLog();
        assertThat(Files.size(log)).isBetween(4L, 6L);
    }

    @Test
    void filesAreSelectedByKind() throws Exception {
        FileCorrupter corrupter = new FileCorrupter(folder, new Random(1), file -> {});
        assertThat(corrupter.files(FileCorrupter.Target.INDEX))
                .containsExactly(folder.resolve("logs-1.idx"), folder.resolve("logs.idx"));
        assertThat(corrupter.files(FileCorrupter.Target.ROLLED)).containsExactly(folder.resolve("logs-1.txt"));
        assertThat(corrupter.files(FileCorrupter.Target.METADATA)).hasSize(2);
        assertThatThrownBy(() -> corrupter.flip(FileCorrupter.Target.SNAPSHOT))
                .isInstanceOf(IOException.class)
                .hasMessage("no non-empty file of kind SNAPSHOT in " + folder);
    }

    @Test
    void aTornWriteRemovesNoSyncedData() throws Exception {
        Set<String> seen = new HashSet<>();
        FileCorrupter corrupter = new FileCorrupter(folder, new Random(1), file -> {});
        for (int i = 0; i < 60; i++) {
            files();
            seen.add(corrupter.tearTail());
            assertThat(Files.size(folder.resolve("logs.txt"))).isGreaterThanOrEqualTo(300);
            assertThat(Files.size(folder.resolve("logs.idx"))).isGreaterThanOrEqualTo(4 * RECORD);
        }
        assertThat(seen)
                .containsExactlyInAnyOrder(
                        "half a line in logs.txt",
                        "zeros in logs.txt",
                        "part of a record in logs.idx",
                        "a truncated last record in logs.idx");
    }

    @Test
    void aSimulatedTornWriteNeverRemovesTheRecordOfACommittedEntry() throws Exception {
        Files.writeString(folder.resolve("metadata.txt"), "committed 15\n");
        FileCorrupter corrupter = new FileCorrupter(folder, new Random(1), file -> {});
        for (int i = 0; i < 30; i++) {
            corrupter.tearTail();
            assertThat(Files.size(folder.resolve("logs.idx"))).isGreaterThanOrEqualTo(5 * RECORD);
            Files.write(folder.resolve("logs.idx"), new byte[5 * RECORD]);
        }
    }

    @Test
    void anEntryIsFoundInWhicheverFileHoldsIt() throws Exception {
        Files.writeString(folder.resolve("logs-1.txt"), "NO-OP 0\nSET a 1 0\n");
        Files.writeString(folder.resolve("logs.txt"), "SET b 2 0\nSET c 3 0\n");
        FileCorrupter corrupter = new FileCorrupter(folder, new Random(1), file -> {});
        FileCorrupter.Flip second = corrupter.flipEntry(2);
        assertThat(second.file()).isEqualTo(folder.resolve("logs-1.txt"));
        assertThat(second.offset()).isBetween(8L, 17L);
        FileCorrupter.Flip fourth = corrupter.flipEntry(4);
        assertThat(fourth.file()).isEqualTo(folder.resolve("logs.txt"));
        assertThat(fourth.offset()).isBetween(10L, 19L);
        assertThatThrownBy(() -> corrupter.flipEntry(9)).hasMessage("no entry 9 in " + folder);
    }

    @Test
    void theLogIsTruncatedInItsSecondHalf() throws Exception {
        new FileCorrupter(folder, new Random(1), file -> {}).cutLog();
        assertThat(Files.size(folder.resolve("logs.txt"))).isBetween(150L, 225L);
    }

    @Test
    void aRolledSegmentIsTruncatedInItsSecondHalf() throws Exception {
        List<Path> notified = new ArrayList<>();
        FileCorrupter corrupter = new FileCorrupter(folder, new Random(1), notified::add);
        assertThat(corrupter.cut(FileCorrupter.Target.ROLLED)).startsWith("logs-1.txt cut from 700 to ");
        assertThat(Files.size(folder.resolve("logs-1.txt"))).isBetween(350L, 525L);
        assertThat(notified).containsExactly(folder.resolve("logs-1.txt"));
        assertThatThrownBy(() -> corrupter.cut(FileCorrupter.Target.SNAPSHOT))
                .hasMessage("no non-empty file of kind SNAPSHOT in " + folder);
    }
}
