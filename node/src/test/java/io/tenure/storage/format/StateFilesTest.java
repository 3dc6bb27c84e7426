package io.tenure.storage.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.TimeReading;
import io.tenure.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The small files of a running node are verified, and repaired from memory. */
final class StateFilesTest {
    private static final List<Integer> MEMBERS = List.of(0, 1, 2);

    @TempDir
    private Path directory;

    private StateFiles stateFiles;

    @BeforeEach
    void restartWithBothFiles() throws IOException {
        StateFiles before = StateFiles.of(new FileDisk(), directory.toString(), 0);
        before.members().recordEmpty(MEMBERS, "node0.yaml", List.of(2));

        before.time().write(TimeReading.of(1, 5000));
        stateFiles = StateFiles.of(new FileDisk(), directory.toString(), 0);
        stateFiles.members().checkOrStore(MEMBERS, "node0.yaml");

        stateFiles.time().read(TimeReading.ZERO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"members.txt", "time.txt"})
    void aCorruptOrMissingFileIsRestored(String name) throws IOException {
        Path file = directory.resolve(name);
        String good = Files.readString(file);
        assertThat(stateFiles.verify()).isEmpty();

        Files.writeString(file, "x" + good.substring(1));
        assertThat(stateFiles.verify()).containsExactly(file + ": its checksum is wrong");
        stateFiles.repair();
        assertThat(file).hasContent(good);

        Files.delete(file);
        assertThat(stateFiles.verify()).containsExactly(file + ": it is missing");
        stateFiles.repair();
        assertThat(file).hasContent(good);
        assertThat(stateFiles.verify()).isEmpty();
    }

    /** Restoring an outdated, higher cluster time would make keys expire early. */
    @Test
    void aRepairKeepsWhatWasWrittenAfterTheScrubCheckedTheFile() throws IOException {
        Path file = Files.writeString(directory.resolve("time.txt"), "x");
        assertThat(stateFiles.verify()).hasSize(1);
        stateFiles.time().write(TimeReading.of(2, 3000));
        stateFiles.repair();
        assertThat(file).content().startsWith("time 3000 term 2\n");
    }

    /**
     * Without the file, a node that has joined but has no log yet would take the members in its settings for the
     * founders.
     */
    @Test
    void aConfigurationFileThatWasCorruptAtStartupIsRepairedAsEmptyRatherThanDeleted() throws IOException {
        Files.writeString(directory.resolve("configuration.txt"), "x");
        stateFiles = StateFiles.of(new FileDisk(), directory.toString(), 0);
        assertThat(stateFiles.verify()).hasSize(1);
        stateFiles.repair();
        assertThat(stateFiles.verify()).isEmpty();

        ConfigurationFile afterRestart = ConfigurationFile.read(new FileDisk(), directory.toString());
        assertThat(afterRestart.exists()).isTrue();
        assertThat(afterRestart.configuration()).isNull();
    }

    @Test
    void aFileThatTheNodeDeletedIsNotBroughtBack() throws IOException {
        stateFiles.time().delete();
        assertThat(stateFiles.verify()).isEmpty();
        Path file = Files.writeString(directory.resolve("time.txt"), "x");
        assertThat(stateFiles.verify()).hasSize(1);
        stateFiles.repair();
        assertThat(file).doesNotExist();
    }
}
