package io.tenure.cli.keys;

import io.tenure.cli.terminal.ProcessTree;
import io.tenure.command.FileNames;
import io.tenure.command.Processes;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An external program with its arguments. */
public final class Program {
    private static final boolean IS_UNIX = File.separatorChar == '/';

    /** Replaces each argument with what printf makes of it. The dot keeps the shell from dropping final newlines. */
    private static final String UNESCAPE_AND_RUN =
            "for _kv_word do _kv_word=$(printf '%b.' \"$_kv_word\"); shift; set -- \"$@\" \"${_kv_word%.}\"; done; exec \"$@\"";

    private final List<String> words;

    private Program(List<String> words) {
        this.words = words;
    }

    /**
     * Checks that the first word names an executable file, so that a typing error is reported before any wait for a
     * lock.
     *
     * @throws IOException if it does not
     */
    public static Program find(List<String> words) throws IOException {
        String name = words.get(0);
        String searchPath = System.getenv("PATH");
        if (name.contains("/")) {
            Path file = FileNames.path(name);
            if (!isExecutable(file)) {
                throw cannotRun(name, Files.exists(file) ? "it is not an executable file" : "no such file", null);
            }
        } else if (IS_UNIX
                && searchPath != null
                && Stream.of(searchPath.split(":", -1))
                        .map(directory -> FileNames.path((directory.isEmpty() ? "." : directory) + "/" + name))
                        .noneMatch(Program::isExecutable)) {
            throw cannotRun(name, "command not found in PATH", null);
        }
        return new Program(words);
    }

    /** Returns a program that need not exist yet. */
    public static Program of(List<String> words) {
        return new Program(words);
    }

    /** Most JVMs start a child process with SIGQUIT blocked. GNU env can unblock it, since version 8.31. */
    public Program withSigquit() throws IOException {
        List<String> env = List.of("/usr/bin/env", "--default-signal=QUIT", "--");
        // Env would take a name with an equals sign for a variable.
        if (words.get(0).contains("=") || !isExecutable(Path.of(env.get(0)))) {
            return this;
        }
        ProcessBuilder probe = new ProcessBuilder(env).redirectErrorStream(true).redirectOutput(Redirect.DISCARD);
        boolean hasOption = Processes.exitCodeOf(probe.start()) == 0;
        return hasOption ? of(Stream.concat(env.stream(), words.stream()).toList()) : this;
    }

    private static boolean isExecutable(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    /**
     * Starts the program with the standard streams and the environment of this process, and with these variables added.
     */
    public Process start(Map<String, String> variables) throws IOException {
        return start(variables, false);
    }

    /** A quiet program has no standard input, and its standard output is discarded. */
    public Process start(Map<String, String> variables, boolean isQuiet) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(wouldBeAltered() ? throughShell() : words).inheritIO();
        if (isQuiet) {
            builder.redirectInput(Redirect.DISCARD.file()).redirectOutput(Redirect.DISCARD);
        }
        builder.environment().putAll(variables);
        Set<ProcessHandle> earlier = ProcessHandle.current().children().collect(Collectors.toSet());
        try {
            return builder.start();
        } catch (IOException e) {
            throw cannotRun(words.get(0), (e.getCause() == null ? e : e.getCause()).getMessage(), e);
        } catch (OutOfMemoryError noThread) {
            // The JDK starts that thread after the process, which must not run on without supervision.
            ProcessHandle.current()
                    .children()
                    .filter(child -> !earlier.contains(child))
                    .forEach(child -> new ProcessTree(child).kill());
            throw cannotRun(words.get(0), "no thread could be started to wait for it", new IOException(noThread));
        }
    }

    /**
     * Returns whether the JVM would corrupt an argument. The JVM encodes arguments in the locale's charset, or in its
     * default one. Under cron, that turns all but ASCII into '?'.
     */
    private boolean wouldBeAltered() {
        boolean isUtf8 = Charset.defaultCharset().equals(StandardCharsets.UTF_8)
                && "UTF-8".equals(System.getProperty("sun.jnu.encoding"));
        return IS_UNIX && !isUtf8 && !words.stream().allMatch(StandardCharsets.US_ASCII.newEncoder()::canEncode);
    }

    private List<String> throughShell() {
        List<String> line = new ArrayList<>(List.of("/bin/sh", "-c", UNESCAPE_AND_RUN, "kv"));
        for (String word : words) {
            StringBuilder escaped = new StringBuilder();
            for (byte each : word.getBytes(StandardCharsets.UTF_8)) {
                if (each < 0 || each == '\\') {
                    escaped.append(String.format(Locale.ROOT, "\\0%03o", each & 0xFF));
                } else {
                    escaped.append((char) each);
                }
            }
            line.add(escaped.toString());
        }
        return line;
    }

    private static IOException cannotRun(String name, String reason, IOException cause) {
        return new IOException("cannot run " + KeyAnswers.quote(name) + ": " + reason, cause);
    }
}
