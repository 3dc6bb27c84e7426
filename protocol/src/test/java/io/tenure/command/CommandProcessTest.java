package io.tenure.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.testing.AsciiClassPath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands in separate processes, in a locale that supports only ASCII. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class CommandProcessTest {
    @TempDir
    Path directory;

    /** Prints each argument, and the contents of the file with that name. */
    static final class Echo {
        private Echo() {}

        public static void main(String[] args) {
            System.exit(CommandProcess.run("echo", 7, args, (out, err, typed) -> {
                // A node uses both of these APIs, so they must work in any working directory.
                if (!System.getLogger("echo").getName().equals("echo")
                        || ManagementFactory.getRuntimeMXBean().getUptime() < 0) {
                    return 1;
                }
                for (String each : typed) {
                    Path file = FileNames.path(each);
                    try {
                        out.println(each + ": " + (Files.exists(file) ? Files.readString(file) : "no file"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
                return 0;
            }));
        }
    }

    /** Returns a shell script's standard output and error. In the script, {@code run} starts {@link Echo}. */
    private String output(String script) throws IOException, InterruptedException {
        // The shell generates the non-ASCII bytes, because this JVM's locale may be unable to encode them.
        String begin =
                "export LC_ALL=C; java=$0 classes=$1 main=$2; run() { \"$java\" -cp \"$classes\" \"$main\" \"$@\"; }\n";
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        begin + script,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        AsciiClassPath.get(),
                        Echo.class.getName())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    @Test
    void argumentsAndFileNamesAreUtf8WhateverTheLocale() throws Exception {
        String script = """
                printf 1 > "$(printf '\\303\\251')"
                run $(printf '\\303\\251 \\303\\274 \\360\\237\\230\\200 \\357\\277\\275') plain
                """;
        assertThat(output(script))
                .isEqualTo("\u00e9: 1\n\u00fc: no file\n\ud83d\ude00: no file\n\ufffd: no file\nplain: no file\n");
    }

    @Test
    void aNonAsciiWorkingDirectoryWorksInAnAsciiLocale() throws Exception {
        String script = """
                folder=$(printf '\\303\\251'); mkdir "$folder"; cd "$folder"
                printf 1 > a
                run a "$PWD/a"
                """;
        assertThat(output(script)).isEqualTo("a: 1\n" + directory.toRealPath() + "/\u00e9/a: 1\n");
    }

    @Test
    void anArgumentThatIsNotUtf8IsRefused() throws Exception {
        assertThat(output("run a $(printf 'b\\377'); echo $?"))
                .isEqualTo("echo: argument 2 is not UTF-8 from byte 2 on\n7\n");
    }

    @Test
    void aFailedWriteToStandardOutputFailsTheCommand() throws Exception {
        assertThat(output("run a > /dev/full; echo $?"))
                .startsWith("echo: can't write to standard output: ")
                .endsWith("\n7\n")
                .hasLineCount(2);
    }

    @Test
    void anUndecodableArgumentFailsWithAdviceAboutTheLocale() {
        byte[] others = "jar".getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> TypedText.argument("\ufffd\ufffd", 1, others, StandardCharsets.US_ASCII))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("argument 1 can't be read in the charset of the locale, US-ASCII; set LC_ALL=C.UTF-8");
        assertThat(TypedText.argument(
                        "\u00c3\u00a9", 1, "\u00e9".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1))
                .isEqualTo("\u00e9");
    }
}
