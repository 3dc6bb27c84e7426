package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.config.BadSettings;
import io.tenure.testing.AsciiClassPath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the node's command line as a process in an ASCII-only locale. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@Tag("full")
final class MainProcessTest {
    @TempDir
    Path folder;

    @BeforeEach
    void writeSettings() throws IOException {
        Files.writeString(folder.resolve("good.yaml"), BadSettings.GOOD);
    }

    /** Returns a shell script's standard output and error. In the script, {@code node} runs the node's main class. */
    private String output(String script) throws IOException, InterruptedException {
        String begin = "export LC_ALL=C; java=$0 classes=$1 main=$2;"
                + " node() { \"$java\" -cp \"$classes\" \"$main\" \"$@\"; echo \"exit $?\" >&2; }\n";
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        begin + script,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        AsciiClassPath.get(),
                        Main.class.getName())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    @Test
    void pathsMayHaveNonAsciiCharacters() throws Exception {
        String script = """
                folder=$(printf '\\303\\251'); mkdir "$folder"; mv good.yaml "$folder/$folder.yaml"; cd "$folder"
                node --check --conf "$folder.yaml"
                node verify --data "$folder"
                """;
        assertThat(output(script))
                .contains("\u00e9.yaml is valid\n")
                .contains("\nexit 0\n")
                .endsWith("node.jar: \u00e9 does not exist\nexit 1\n");
    }

    @Test
    void aFailedWriteToStandardOutputExitsWithAnError() throws Exception {
        assertThat(output("node --check --conf good.yaml > /dev/full"))
                .contains("node.jar: can't write to standard output: ")
                .endsWith("\nexit 1\n");
    }
}
