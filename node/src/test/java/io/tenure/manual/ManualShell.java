package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs the {@code kv} and {@code tenure} commands of the manual with the classes of this build.
 *
 * @param directory the working directory, which also gets the output
 * @param addresses the value of TENURE_CLUSTER
 */
record ManualShell(Path directory, String addresses) {
    private static final String PROGRAMS = """
            run() { exec "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC "$@"; }
            kv() { run -XX:CompileThresholdScaling=10 io.tenure.cli.Kv "$@" --timeout 60s; }
            tenure() { run --add-exports java.base/jdk.internal.misc=ALL-UNNAMED io.tenure.server.cli.Main "$@"; }
            """;

    /** The code blocks of one section of a page. */
    static List<String> blocks(String page, String section, String language) {
        return new Markdown(Repository.read(page)).section("## " + section).blocks(language);
    }

    /** Runs several lines, stops at the first that fails, and returns the output. Expects success. */
    String runAll(String lines) throws Exception {
        Path script = Files.writeString(
                directory.resolve("script.sh"), "set -e\n" + PROGRAMS.replace("exec ", "") + lines + "\n");
        run("exec sh " + script.getFileName());
        return Files.readString(directory.resolve("output"));
    }

    /** Runs one command, which must succeed. */
    void run(String command) throws Exception {
        Process process = start(command);
        try {
            assertThat(process.waitFor())
                    .as("%s%n%s", command, Files.readString(directory.resolve("output")))
                    .isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    Process start(String command) throws IOException {
        assertThat(command).as("the shell ends with its first command").hasLineCount(1);
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", PROGRAMS + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        shell.environment().put("TENURE_CLUSTER", addresses);
        return shell.start();
    }
}
