package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.server.TenureNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins the output of {@code tenure verify --members}, which the deployment scripts read. */
final class VerifyMembersTest {
    private static final Path RELEASES = Path.of("src/test/resources/folders");

    @TempDir
    Path data;

    @ParameterizedTest
    @CsvSource({
        "3c7dadc, seen, metadata.txt",
        "096541bd, founding, members.txt",
        "7bc9805b, changed 0 14 1, configuration.txt"
    })
    void theDirectoriesOfEarlierVersionsAreRead(String release, String kind, String file) {
        Path directory = RELEASES.resolve(release);
        assertThat(verify(0, "--members", directory)).isEqualTo(kind + "\t0\t" + directory.resolve(file) + "\n");
        assertThat(verify(0, "--data", directory)).contains("\nmembers: 0\n");
    }

    @Test
    void learnersAreListedAndACorruptMemberListDoesNotFallBackToTheInitialList() throws IOException {
        Files.copy(RELEASES.resolve("7bc9805b/members.txt"), data.resolve("members.txt"));
        Path file = copyChanged(
                "7bc9805b/configuration.txt",
                "next=1 id=0,role=voter(.*)",
                "next=5 id=0,role=voter$1 id=4,role=learner,peer=h:1,client=h:2,region=,priority=0,incarnation=0,readLease=off");
        assertThat(verify(0, "--members", data)).startsWith("changed 0 14 5 4\t0 4\t");

        Files.writeString(file, Files.readString(file).replace("id=4", "id=3"));
        assertThat(verify(0, "--members", data)).isEmpty();
    }

    @Test
    void knownPeersAreListedOnlyIfTheNodeHasCommittedEntriesAndIsNotRejoining() throws IOException {
        Path file = copyChanged("3c7dadc/metadata.txt", "write", "peer 2 5 1 5\nwrite");
        assertThat(verify(0, "--members", data)).isEqualTo("seen\t0 2\t" + file + "\n");
        copyChanged("3c7dadc/metadata.txt", "committed 35", "committed 0");
        assertThat(verify(0, "--members", data)).isEmpty();
        copyChanged("3c7dadc/metadata.txt", "rejoining false", "rejoining true");
        assertThat(verify(0, "--members", data)).isEqualTo("rejoining\t0\t" + file + "\n");
    }

    @Test
    void aMissingDirectoryIsRefusedAndAPipeDoesNotBlock() throws Exception {
        assertThat(verify(1, "--members", data.resolve("typo"))).contains("typo is not a directory");
        assertThat(new ProcessBuilder("mkfifo", data + "/members.txt").start().waitFor())
                .isZero();
        assertThat(verify(0, "--members", data)).isEmpty();
    }

    private Path copyChanged(String name, String pattern, String replacement) throws IOException {
        Path original = RELEASES.resolve(name);
        String text =
                Files.readString(original).replaceFirst("checksum .*\n", "").replaceFirst(pattern, replacement);
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        return Files.writeString(
                data.resolve(original.getFileName()), text + "checksum %08x\n".formatted(checksum.getValue()));
    }

    private static String verify(int exitCode, String option, Path directory) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text, true);
        int code = Main.commandLine(TenureNode::start)
                .setOut(writer)
                .setErr(writer)
                .execute("verify", option, directory.toString());
        assertThat(code).as(text.toString()).isEqualTo(exitCode);
        return text.toString();
    }
}
