package io.tenure.storage.wal;

import static io.tenure.storage.wal.JournalFixture.append;
import static io.tenure.storage.wal.JournalFixture.set;
import static io.tenure.storage.wal.JournalFixture.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.format.StorageException;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class JournalOnFilesTest {
    private static final long DEADLINE_SECONDS = 30;

    @TempDir
    private Path temporary;

    private String directory() {
        return temporary + "/data/logs_node_0";
    }

    private Journal open(JournalLimits limits) {
        return Journal.open(
                new FileDisk(),
                directory(),
                JournalFixture.IDENTITY,
                limits,
                JournalFixture.random(),
                (index, entry, committed, tagLost) -> {});
    }

    @Test
    void aRolledAndTruncatedLogSurvivesReopening() throws IOException {
        JournalLimits limits = new JournalLimits(50, 1 << 20);
        try (Journal journal = open(limits)) {
            write(journal, append(1, 1, LineEncoder.noOp(0)));
            for (int i = 2; i < 20; i++) {
                write(journal, append(i, i, set(i, 0)));
            }
            write(journal, JournalFixture.replace(20, 12, set(30, 1)), JournalFixture.state(21, 1, 2));
            journal.recordCommit(12);
            assertThat(JournalFixture.readAll(journal)).hasSize(12);
        }
        assertThat(Files.readString(Path.of(directory(), "logs-1.txt"))).startsWith("NO-OP 0\nSET key\\s2 value2 0\n");
        try (Journal journal = open(limits)) {
            assertThat(journal.lastIndex()).isEqualTo(12);
            assertThat(journal.recovery().commitIndex()).isEqualTo(12);
            assertThat(journal.recovery().bootCount()).isEqualTo(2);
        }
        JournalCheck.Report report = JournalCheck.check(new FileDisk(), directory());
        assertThat(report.problems()).isEmpty();
        assertThat(report.entries()).isEqualTo(12);
    }

    @Test
    void secondNodeInThisProcessIsRefused() {
        try (Journal journal = open(JournalLimits.DEFAULT)) {
            assertThatThrownBy(() -> open(JournalLimits.DEFAULT))
                    .isInstanceOf(StorageException.class)
                    .hasMessage("Can't use " + directory() + ": " + directory() + " is in use by process "
                            + ProcessHandle.current().pid()
                            + ": only one node can use a data directory. Stop that process, or set another dataDir");
            write(journal, append(1, 1, set(1, 0)));
        }
        open(JournalLimits.DEFAULT).close();
    }

    @Test
    void theErrorForALockedDirectoryNamesTheOtherProcess() throws IOException, InterruptedException {
        Files.createDirectories(Path.of(directory()));
        Process holder = new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Holder.class.getName(),
                        directory()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = holder.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.readLine()).isEqualTo("held");
            assertThatThrownBy(() -> open(JournalLimits.DEFAULT))
                    .hasMessageContaining("is in use by process " + holder.pid());
        } finally {
            holder.destroyForcibly();
            assertThat(holder.waitFor(DEADLINE_SECONDS, TimeUnit.SECONDS)).isTrue();
        }
        open(JournalLimits.DEFAULT).close();
    }

    @Test
    void aDirectoryThatCannotBeCreatedIsReported() throws IOException {
        Files.writeString(temporary.resolve("data"), "a file");
        assertThatThrownBy(() -> open(JournalLimits.DEFAULT))
                .isInstanceOf(StorageException.class)
                .hasMessageStartingWith("Can't use " + directory() + ": FileSystemException: ");
    }

    /** A process that locks the directory until it is killed. */
    static final class Holder {
        private Holder() {}

        public static void main(String[] args) throws IOException {
            try (Closeable lock = new FileDisk().lock(args[0])) {
                System.out.println("held");
                // Blocks until the parent closes the pipe.
                int end = System.in.read();
                System.out.println(lock + " " + end);
            }
        }
    }
}
