package io.tenure.bench.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MachineTest {
    @Test
    void theJournalOfExt4IsNamedIfItIsKnown(@TempDir Path directory) throws Exception {
        String device = Files.createFile(directory.resolve("vda")).toString();
        Path ext4 = directory.resolve("ext4");
        Path task = Files.createDirectories(ext4.resolve("vda")).resolve("journal_task");
        assertThat(Machine.journal(ext4, device)).isEmpty();
        Files.writeString(task, "<none>\n");
        assertThat(Machine.journal(ext4, device)).isEqualTo(" without a journal");
        Files.writeString(task, "312\n");
        assertThat(Machine.journal(ext4, device)).isEqualTo(" with a journal");
        assertThat(Machine.journal(ext4, "overlay")).isEmpty();
    }
}
