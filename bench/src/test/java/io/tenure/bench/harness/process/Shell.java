package io.tenure.bench.harness.process;

import io.tenure.manual.Repository;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The exit code of a command, and its standard output and standard error combined. */
public record Shell(int exitCode, String output) {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

    /** Returns the text as one word of a shell script. */
    public static String quoted(Object text) {
        return "'" + text.toString().replace("'", "'\\''") + "'";
    }

    /** Whether this machine has the program. */
    public static boolean has(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /**
     * Runs a command with the JDK of this test, and waits until it exits.
     *
     * @param scratch the file for the output; a pipe would be kept open by the command's background processes
     */
    public static Shell run(Path folder, Path scratch, List<String> command) throws IOException, InterruptedException {
        return run(folder, scratch, Map.of(), command);
    }

    /** Runs a command with additional environment variables. A given PATH is prepended to the current one. */
    public static Shell run(Path folder, Path scratch, Map<String, String> more, List<String> command)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(scratch.toFile());
        Map<String, String> environment = builder.environment();
        String java = System.getProperty("java.home");
        environment.put("JAVA_HOME", java);
        String path = Path.of(java, "bin") + File.pathSeparator + environment.get("PATH");
        environment.putAll(more);
        environment.put("PATH", more.containsKey("PATH") ? more.get("PATH") + File.pathSeparator + path : path);
        Process process = builder.start();
        process.getOutputStream().close();
        try {
            if (!process.waitFor(COMMAND_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(command + " timed out; its output: " + Files.readString(scratch));
            }
        } finally {
            process.destroyForcibly();
        }
        return new Shell(process.exitValue(), Files.readString(scratch));
    }

    /** Runs a bash script in {@code folder}. The variable {@code $repo} is the root of the repository. */
    public static Shell bash(Path folder, Map<String, String> more, String script)
            throws IOException, InterruptedException {
        Map<String, String> environment = new HashMap<>(more);
        environment.put("repo", Repository.ROOT.toString());
        return run(folder, folder.resolve("bash.out"), environment, List.of("bash", "-c", script));
    }
}
