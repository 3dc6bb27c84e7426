package io.tenure.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

/** Commands in processes of their own, in a locale that knows ASCII alone. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class CommandProcessTest {
    @TempDir
    Path folder;

    /** Prints each argument, and what stands in the file of that name. */
    static final class Echo {
        private Echo() {}

        public static void main(String[] args) {
            System.exit(CommandProcess.run("echo", 7, args, (out, err, typed) -> {
                // A node needs both. On JDK 17, each loads a class that resolves the working directory.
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

    /** What a script said, errors too; {@code run} there is {@link Echo}. */
    private String said(String script) throws IOException, InterruptedException {
        // The shell makes the bytes, as this JVM may itself be in a locale that can't.
        String begin =
                "export LC_ALL=C; java=$0 classes=$1 main=$2; run() { \"$java\" -cp \"$classes\" \"$main\" \"$@\"; }\n";
        Process process = new ProcessBuilder(
                        "sh",
                        "-c",
                        begin + script,
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        System.getProperty("java.class.path"),
                        Echo.class.getName())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }

    @Test
    void argumentsAndFileNamesAreUtf8WhateverTheLocale() throws Exception {
        String script = """
                printf 1 > "$(printf '\\303\\251')"
                run $(printf '\\303\\251 \\303\\274 \\360\\237\\230\\200 \\357\\277\\275') plain
                """;
        assertThat(said(script))
                .isEqualTo("\u00e9: 1\n\u00fc: no file\n\ud83d\ude00: no file\n\ufffd: no file\nplain: no file\n");
    }

    @Test
    void aFolderThatTheLocaleCannotNameIsWorkedIn() throws Exception {
        String script = """
                folder=$(printf '\\303\\251'); mkdir "$folder"; cd "$folder"
                printf 1 > a
                run a "$PWD/a"
                """;
        assertThat(said(script)).isEqualTo("a: 1\n" + folder.toRealPath() + "/\u00e9/a: 1\n");
    }

    @Test
    void whatIsNoTextIsRefused() throws Exception {
        assertThat(said("run a $(printf 'b\\377'); echo $?"))
                .isEqualTo("echo: argument 2 is not UTF-8 from byte 2 on\n7\n");
    }

    @Test
    void nobodyIsToldDoneAboutAnAnswerThatIsLost() throws Exception {
        assertThat(said("run a > /dev/full; echo $?"))
                .startsWith("echo: can't write to standard output: ")
                .endsWith("\n7\n")
                .hasLineCount(2);
    }

    @Test
    void whereTheBytesCannotBeHadTheCauseIsTold() {
        byte[] others = "jar".getBytes(StandardCharsets.UTF_8);
        assertThatThrownBy(() -> TypedText.argument("\ufffd\ufffd", 1, others, StandardCharsets.US_ASCII))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("argument 1 can't be read in the charset of the locale, US-ASCII; set LC_ALL=C.UTF-8");
        assertThat(TypedText.argument(
                        "\u00c3\u00a9", 1, "\u00e9".getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1))
                .isEqualTo("\u00e9");
    }
}
