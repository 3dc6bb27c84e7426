package io.tenure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the spellings that people type in a settings file, and the encodings that editors save it in. */
final class SettingsFormsTest {
    private static final String TEXT = BadSettings.GOOD + "logLevel: debug # für Übungen\n";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nodeId: \"0\" | nodeId: 0",
                "logLevel: INFO | logLevel: info",
                "profile: Geo | profile: geo",
                "strictLease: TRUE | strictLease: true",
                "strictLease: 'yes' | strictLease: true",
                "strictLease: Off | strictLease: false",
                "leaseMillis: 300ms | leaseMillis: 300",
                "leaseMillis: 2 s | leaseMillis: 2000",
                "check: {everyMillis: 1h30m} | check: {everyMillis: 5400000}",
                "electionTimeoutMillis: {min: 1 s, max: 2 s} | electionTimeoutMillis: {min: 1000, max: 2000}",
                "clockDriftMax: 2 % | clockDriftMax: 0.02",
                "limits: {valueBytesMax: \"2 MiB\"} | limits: {valueBytesMax: 2097152}",
                "limits: {valueBytesMax: 2mib} | limits: {valueBytesMax: 2 MiB}",
                "limits: {valueBytesMax: 2\u00A0MiB} | limits: {valueBytesMax: 2 MiB}",
                "limits: {valueBytesMax: 512 Ki} | limits: {valueBytesMax: 512 KiB}",
                "limits: {valueBytesMax: 512 bytes} | limits: {valueBytesMax: 512}",
                "threading:\tshared\t | threading: shared",
            })
    void acceptsEveryUnambiguousSpellingOfAValue(String typed, String meant) {
        String others = BadSettings.GOOD.replace("nodeId: 0\n", "");
        boolean isId = typed.startsWith("nodeId");
        Settings settings = Settings.parse("x.yaml", (isId ? others : BadSettings.GOOD) + typed + "\n");

        assertThat(settings.summary())
                .isEqualTo(Settings.parse("x.yaml", (isId ? others : BadSettings.GOOD) + meant + "\n")
                        .summary());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM", "X-UTF-32BE-BOM"})
    void readsUtf8AndWhatAByteOrderMarkNames(String encoding) throws IOException {
        assertReads(TEXT.getBytes(Charset.forName(encoding)));
        assertReads(TEXT.replace("\n", "\r\n").getBytes(Charset.forName(encoding)));
    }

    @Test
    void readsWhatNotepadSaves() throws IOException {
        assertReads(("\uFEFF" + TEXT).getBytes(StandardCharsets.UTF_8));
        assertReads(("\uFEFF" + TEXT).getBytes(StandardCharsets.UTF_16LE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "ISO-8859-1", "windows-1252", "IBM850"})
    void refusesAnotherEncodingWithTheLine(String encoding) throws IOException {
        Path file = directory.resolve("other.yaml");
        Files.write(file, (BadSettings.GOOD + "dataDir: /srv/größe\n").getBytes(Charset.forName(encoding)));

        assertThatThrownBy(() -> Settings.load(file))
                .hasMessageStartingWith(file + ":7: the text is not UTF-8; allowed: ");
    }

    @Test
    void refusesAsciiInUtf16WithoutAByteOrderMark() throws IOException {
        Path file = Files.writeString(directory.resolve("wide.yaml"), BadSettings.GOOD, StandardCharsets.UTF_16LE);

        assertThatThrownBy(() -> Settings.load(file))
                .hasMessage(file + ":1: character U+0000; allowed: printable text in UTF-8");
    }

    @Test
    void aNonBreakingSpaceIsNamedInTheError() {
        assertRefused("threading:\u00A0shared", ":7: the character U+00A0 in place of a space; allowed: spaces");
        assertRefused(
                "limits:\n\u00A0 sessionsMax: 5", ":8: the character U+00A0 in place of a space; allowed: spaces");
    }

    /** The node must neither create a directory named {@code ~} nor guess which directory was meant. */
    @Test
    void aPathWithATildeOrAVariableIsRefused() {
        String home = System.getProperty("user.home");
        assertRefused(
                "dataDir: ~/tenure",
                ":7: dataDir: ~/tenure is not allowed: ~ is not expanded in settings; allowed: " + home + "/tenure");
        String variable = " is not allowed: variables are not expanded in settings; allowed: the full path";
        assertRefused("dataDir: ${HOME}/tenure", ":7: dataDir: ${HOME}/tenure" + variable);
        assertRefused("dataDir: /data/$USER", ":7: dataDir: /data/$USER" + variable);
        assertRefused("dataDir: '%APPDATA%/tenure'", ":7: dataDir: %APPDATA%/tenure" + variable);
    }

    /** If a directory with such a name exists, the name is intentional. */
    @Test
    void anExistingDirectoryNamedLikeAVariableIsAccepted() throws IOException {
        Path odd = Files.createDirectory(directory.resolve("$HOME"));

        assertThat(Settings.parse("x.yaml", BadSettings.GOOD + "dataDir: " + odd + "\n")
                        .dataDir())
                .isEqualTo(odd.toString());
    }

    private void assertReads(byte[] bytes) throws IOException {
        Path file = Files.write(directory.resolve("node0.yaml"), bytes);
        assertThat(Settings.load(file).summary())
                .isEqualTo(Settings.parse("node0.yaml", TEXT).summary());
    }

    private static void assertRefused(String lines, String message) {
        assertThatThrownBy(() -> Settings.parse("node0.yaml", BadSettings.GOOD + lines + "\n"))
                .isInstanceOf(SettingsException.class)
                .hasMessage("node0.yaml" + message);
    }
}
