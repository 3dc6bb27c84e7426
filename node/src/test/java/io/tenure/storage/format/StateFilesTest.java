package io.tenure.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The small files of a running node are verified, and repaired from memory. */
final class StateFilesTest {
    private static final List<Integer> MEMBERS = List.of(0, 1, 2);

    @TempDir
    private Path folder;

    private StateFiles notes;

    @BeforeEach
    void restartWithAllThreeFiles() throws IOException {
        StateFiles before = StateFiles.of(new FileDisk(), folder.toString(), 0);
        before.members().noteEmpty(MEMBERS, "node0.yaml", List.of(2));
        before.formats().write(Map.of(1, 2));
        before.time().write(TimeReading.of(1, 5000));
        notes = StateFiles.of(new FileDisk(), folder.toString(), 0);
        notes.members().hold(MEMBERS, "node0.yaml");
        notes.formats().read();
        notes.time().read(TimeReading.ZERO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"members.txt", "formats.txt", "time.txt"})
    void aCorruptOrMissingFileIsRestored(String name) throws IOException {
        Path file = folder.resolve(name);
        String good = Files.readString(file);
        assertThat(notes.verify()).isEmpty();

        Files.writeString(file, "x" + good.substring(1));
        assertThat(notes.verify()).containsExactly(file + ": its checksum is wrong");
        notes.repair();
        assertThat(file).hasContent(good);

        Files.delete(file);
        assertThat(notes.verify()).containsExactly(file + ": it is missing");
        notes.repair();
        assertThat(file).hasContent(good);
        assertThat(notes.verify()).isEmpty();
    }

    /** A time that is too high would make keys expire early. */
    @Test
    void aRepairKeepsWhatWasWrittenAfterTheScrubLooked() throws IOException {
        Path file = Files.writeString(folder.resolve("time.txt"), "x");
        assertThat(notes.verify()).hasSize(1);
        notes.time().write(TimeReading.of(2, 3000));
        notes.repair();
        assertThat(file).content().startsWith("time 3000 term 2\n");
    }

    @Test
    void aFileThatTheNodeDeletedIsNotBroughtBack() throws IOException {
        notes.time().delete();
        assertThat(notes.verify()).isEmpty();
        Path file = Files.writeString(folder.resolve("time.txt"), "x");
        assertThat(notes.verify()).hasSize(1);
        notes.repair();
        assertThat(file).doesNotExist();
    }
}
