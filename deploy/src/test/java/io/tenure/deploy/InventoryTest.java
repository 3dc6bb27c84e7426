package io.tenure.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.process.Shell;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the parsing of the inventory, the list of hosts that deploy/ssh, deploy/gcp and bench/run-geo.sh read. */
final class InventoryTest {
    private static final String UTF8_LOCALE = OS.MAC.isCurrentOs() ? "en_US.UTF-8" : "C.UTF-8";
    private static final String WRITE_SETTINGS =
            "me=test; . \"$repo\"/deploy/ssh/common.sh; read_inventory inventory; node_settings 1 c 7000 ''";

    @TempDir
    Path scratch;

    private Shell settingsOf(String inventory) throws Exception {
        return settingsOf(inventory.getBytes(StandardCharsets.UTF_8), UTF8_LOCALE);
    }

    private Shell settingsOf(byte[] inventory, String locale) throws Exception {
        Files.write(scratch.resolve("inventory"), inventory);
        return Shell.bash(scratch, Map.of("LC_ALL", locale), WRITE_SETTINGS);
    }

    @Test
    void addressesRegionsAndPrioritiesReachTheSettings() throws Exception {
        Shell settings = settingsOf("""
                # The first one leads, if it can.
                0 us-east1 10.0.0.1 me@first 2222 priority=7 # in the office
                1 europe-west1 second.example
                """);
        assertThat(settings.exitCode()).as(settings.output()).isZero();
        assertThat(settings.output())
                .contains(
                        "nodeId: 1\n",
                        "{id: 0, peer: \"10.0.0.1:7100\", client: \"10.0.0.1:7200\", region: \"us-east1\", priority: 7}",
                        "{id: 1, peer: \"second.example:7101\", client: \"second.example:7201\", region: \"europe-west1\"}");
    }

    /** Editors, word processors and Windows save the same inventory in these forms. */
    @Test
    void commonEncodingsAndLineEndingsAreAccepted() throws Exception {
        String text = "# Our hosts\n0 us-east1 10.0.0.1 # of Zo\u00eb\n1 europe-west1 second.example priority=3\n";
        String expected = settingsOf(text).output();
        assertThat(expected).contains("second.example:7201\", region: \"europe-west1\", priority: 3}\n");
        Map<String, byte[]> forms = Map.of(
                "Windows", text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
                "byte-order mark", ("\ufeff" + text).getBytes(StandardCharsets.UTF_8),
                "Latin-1", text.getBytes(StandardCharsets.ISO_8859_1),
                "non-breaking spaces", text.replace(" second", "\u00a0second").getBytes(StandardCharsets.UTF_8),
                "no end of the last line", text.strip().getBytes(StandardCharsets.UTF_8));
        for (Map.Entry<String, byte[]> form : forms.entrySet()) {
            for (String locale : List.of("C", UTF8_LOCALE)) {
                Shell read = settingsOf(form.getValue(), locale);
                assertThat(read.output()).as(form.getKey() + " with " + locale).isEqualTo(expected);
            }
        }
        for (Charset wide : List.of(StandardCharsets.UTF_16, StandardCharsets.UTF_16LE)) {
            assertThat(settingsOf(text.getBytes(wide), "C").output())
                    .contains("inventory has NUL bytes, as text in UTF-16 has; save it as UTF-8");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 us-east1 host priority=high | inventory:1: priority must be a number from 0 to 100, not 'high'",
                "0 us-east1 host priority=     | inventory:1: priority must be a number from 0 to 100, not 'nothing'",
                "0 us-east1                    | inventory:1: the format is: id region address",
                "0 us-east1 host me@host 22 x  | inventory:1: too many words",
            })
    void anInvalidLineIsReportedWithItsNumber(String line, String message) throws Exception {
        Shell refused = settingsOf(line + "\n");
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.output()).contains(message);
    }

    @Test
    void aHugeOrEndlessFileIsRefused() throws Exception {
        assertThat(settingsOf("#\n".repeat(200_000) + "0 us-east1 a\n1 us-east1 b\n")
                        .output())
                .contains("inventory is larger than the limit of 256 KiB");
        Files.delete(scratch.resolve("inventory"));
        Files.createSymbolicLink(scratch.resolve("inventory"), Path.of("/dev/zero"));
        assertThat(settingsOf("").output()).contains("inventory is not a regular file");
    }
}
