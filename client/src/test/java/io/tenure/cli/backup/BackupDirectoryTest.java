package io.tenure.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.protocol.BackupHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupDirectoryTest {
    private final List<String> warnings = new ArrayList<>();

    private long term = 1;

    @TempDir
    Path path;

    @Test
    void theLastBackupBeforeAFallOutlastsTheFilesThatShowTheFall() throws IOException {
        long[] indexes = {70, 78, 3, 50, 90, 95, 99};
        for (int day = 0; day < indexes.length; day++) {
            directory().retain(write("a", day, indexes[day]), 2);
        }
        assertThat(path.toFile().list()).containsOnly(name("a", 1) + ".kept-1", name("a", 5), name("a", 6));
        assertThat(warnings).singleElement().asString().contains("fallen from 78 to 3");
    }

    @Test
    void aFallOfTheTermCountsEvenIfTheIndexHasCaughtUp() throws IOException {
        term = 4;
        write("a", 0, 43);
        term = 1;
        directory().retain(write("a", 1, 62), 1);
        assertThat(path.toFile().list()).containsOnly(name("a", 0) + ".kept-1", name("a", 1));
        assertThat(warnings).singleElement().asString().contains("the term has fallen from 4 to 1");
    }

    @Test
    void aCorruptBackupNeverTakesThePlaceOfAnIntactOne() throws IOException {
        write("a", 0, 40);
        truncate(write("a", 1, 43));
        directory().retain(write("a", 2, 1), 1);
        assertThat(path.toFile().list()).containsOnly(name("a", 0) + ".kept-1", name("a", 1), name("a", 2));
        assertThat(warnings).first().asString().contains(name("a", 1), "corrupt");
    }

    @Test
    void aCorruptBackupStillShowsAFall() throws IOException {
        write("a", 0, 78);
        truncate(write("a", 1, 3));
        directory().retain(write("a", 2, 90), 1);
        assertThat(path.resolve(name("a", 0) + ".kept-1")).exists();
    }

    @Test
    void nothingIsDeletedIfTheNewBackupIsCorrupt() throws IOException {
        StoredBackup intact = write("a", 0, 1);
        directory().retain(truncate(write("a", 1, 2)), 1);
        assertThat(intact.file()).exists();
    }

    @Test
    void aFallAmongTheFilesOfAnOlderVersionCounts() throws IOException {
        write("a", 0, 78);
        write("a", 1, 3);
        directory().retain(write("a", 2, 90), 1);
        assertThat(path.toFile().list()).containsOnly(name("a", 0) + ".kept-1", name("a", 2));
    }

    @Test
    void otherFilesAndThoseFromTheFutureAreNeverDeleted() throws IOException {
        write("a-2", 0, 1);
        Files.move(write("b", 0, 1).file(), path.resolve(name("a", 0)));
        Files.writeString(path.resolve(name("a", 1)), "notes");
        Path copy = Files.move(write("a", 2, 1).file(), path.resolve("a-mine.backup"));
        Files.createSymbolicLink(path.resolve(name("a", 2)), copy);
        write("a", 8, 5);
        directory().retain(write("a", 3, 5), 1);
        assertThat(path.toFile().list()).hasSize(7);
        assertThat(warnings).isEmpty();
    }

    @Test
    void onlyTheTemporaryFilesOfKilledBackupsAreDeleted() throws IOException {
        Files.setLastModifiedTime(Files.createFile(path.resolve(".tenure-backup-1.tmp")), FileTime.fromMillis(0));
        Files.createFile(path.resolve(".tenure-backup-2.tmp"));
        directory().deleteAbandoned();
        assertThat(path.toFile().list()).containsOnly(".tenure-backup-2.tmp");
    }

    @Test
    void aFileOfAnotherClusterIsKeptEachTime() throws IOException {
        for (String cluster : List.of("a", "b", "c", "c")) {
            saveAs("my #1", cluster, 5);
        }
        assertThat(path.toFile().list()).containsOnly("my #1", "my #1.previous", "my #1.kept-1", "my #1.kept-2");
    }

    @Test
    void aReplacedFileIsKeptForOneGeneration() throws IOException {
        for (long index = 1; index <= 3; index++) {
            saveAs("file", "a", index);
        }
        assertThat(path.toFile().list()).containsOnly("file", "file.previous");
        assertThat(path.resolve("file")).content().contains("last 3 ");
        assertThat(path.resolve("file.previous")).content().contains("last 2 ");
        assertThat(warnings).isEmpty();
    }

    @Test
    void aCorruptFileDoesNotReplaceThePreviousOne() throws IOException {
        saveAs("file", "a", 1);
        truncate(saveAs("file", "a", 2));
        saveAs("file", "a", 3);
        assertThat(path.resolve("file.previous")).content().contains("last 1 ");
    }

    @Test
    void aFileThatIsNoBackupIsKeptUnlessItIsEmpty() throws IOException {
        Files.createFile(path.resolve("empty"));
        Files.writeString(path.resolve("notes"), "mine");
        saveAs("empty", "a", 1);
        saveAs("notes", "a", 1);
        assertThat(path.toFile().list()).containsOnly("empty", "notes", "notes.previous");
    }

    private StoredBackup saveAs(String name, String cluster, long index) throws IOException {
        try (BackupOutput output = BackupOutput.toFile(path.resolve(name).toString(), warnings::add)) {
            output.begin(header(cluster, 0));
            output.append(ByteString.copyFromUtf8(snapshot(index)));
            output.commit();
            return output.saved();
        }
    }

    private static StoredBackup truncate(StoredBackup backup) throws IOException {
        Files.writeString(backup.file(), Files.readString(backup.file()).replaceAll("end .*", ""));
        return backup;
    }

    private BackupDirectory directory() {
        return new BackupDirectory(path, warnings::add);
    }

    private StoredBackup write(String cluster, int day, long index) throws IOException {
        BackupHeader header = header(cluster, day);
        Path file = Files.write(directory().fileFor(header), header.toBytes());
        return StoredBackup.read(Files.writeString(file, snapshot(index), StandardOpenOption.APPEND))
                .orElseThrow();
    }

    private static BackupHeader header(String cluster, int day) {
        return new BackupHeader(cluster, Instant.EPOCH.plus(Duration.ofDays(day)));
    }

    private String snapshot(long index) {
        String lines = "tenure-snapshot 1\nlast " + index + " " + term + "\n";
        CRC32C checksum = new CRC32C();
        checksum.update(lines.getBytes(StandardCharsets.US_ASCII));
        return lines + "end 0 " + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
    }

    private static String name(String cluster, int day) {
        return cluster + "-1970010" + (day + 1) + "T000000Z.backup";
    }
}
