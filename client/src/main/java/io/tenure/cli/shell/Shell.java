package io.tenure.cli.shell;

import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.terminal.CommandHints;
import io.tenure.command.CommandOutput;
import io.tenure.command.TypedText;
import io.tenure.protocol.Limits;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.completer.AggregateCompleter;
import org.jline.reader.impl.completer.ArgumentCompleter;
import org.jline.reader.impl.completer.NullCompleter;
import org.jline.reader.impl.completer.StringsCompleter;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/** Runs commands from a terminal or a script in sequence, with one shared client. */
public final class Shell {
    /** The commands that cannot run in the shell. They need standard input, from which the shell reads its commands. */
    private static final List<String> UNAVAILABLE = List.of("lock", "shell");

    /** The replacement character, which the JVM substitutes for bytes that it cannot decode. */
    private static final char LOST = '\uFFFD';

    /** The largest value that nodes can be set to accept, in hex digits, and the rest of its command. */
    public static final int LINE_BYTES_MAX = 2 * Limits.clientFrameBytesMax(Limits.VALUE_BYTES_MAX_HIGHEST);

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final Invocation kv;
    private final List<String> commands;
    private final String cluster;
    private final CommandOutput out;
    private final PrintWriter err;
    /** The exit code of the first line that failed. */
    private int exitCode = ExitCode.DONE;

    Shell(Invocation kv, String cluster, CommandOutput out, PrintWriter err) {
        this.kv = kv;
        commands = Stream.concat(kv.commandNames().stream(), Stream.of("del"))
                .filter(name -> !UNAVAILABLE.contains(name))
                .toList();
        this.cluster = cluster;
        this.out = out;
        this.err = err;
    }

    /** Runs until the input ends, and returns the exit code of the first line that failed. */
    int run(InputStream in, boolean keepsHistory) {
        try (Terminal terminal = terminal()) {
            if (terminal.getType().startsWith(Terminal.TYPE_DUMB)) {
                runScript(in);
            } else {
                runTerminal(terminal, keepsHistory ? history() : null);
            }
        } catch (IOException e) {
            err.println("kv: cannot read the input: " + e.getMessage());
            return ExitCode.REFUSED;
        }
        return exitCode;
    }

    private Path history() {
        try {
            return History.in(System.getProperty("user.home"));
        } catch (IOException e) {
            err.println("kv: the history will not be saved: " + e.getMessage());
            return null;
        }
    }

    private static Terminal terminal() throws IOException {
        return TerminalBuilder.builder()
                .name("kv")
                .system(true)
                .dumb(true)
                .encoding(StandardCharsets.UTF_8)
                .stdinEncoding(StandardCharsets.UTF_8)
                .stdoutEncoding(StandardCharsets.UTF_8)
                .stderrEncoding(StandardCharsets.UTF_8)
                // Probing the terminal for grapheme support would consume input that was typed ahead.
                .graphemeCluster(false)
                .build();
    }

    /** Runs an interactive shell. It saves the lines in {@code history} unless that is null. */
    void runTerminal(Terminal terminal, Path history) {
        LineReader reader = LineReaderBuilder.builder()
                .terminal(terminal)
                .appName("kv")
                .completer(completer())
                .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                .build();
        if (history != null) {
            reader.setVariable(LineReader.HISTORY_FILE, history);
        }
        boolean goesOn = true;
        while (goesOn) {
            try {
                String line = reader.readLine("kv " + cluster + "> ");
                if (line.indexOf(LOST) >= 0) {
                    refuse("the line is not valid UTF-8; check the terminal's encoding");
                } else {
                    goesOn = runLine(line);
                }
            } catch (UserInterruptException e) {
                // Ctrl-C drops the line.
            } catch (EndOfFileException e) {
                goesOn = false;
            }
        }
    }

    /** Runs the lines of a file or a pipe. */
    void runScript(InputStream in) throws IOException {
        InputStream buffered = new BufferedInputStream(in);

        int number = 0;
        boolean goesOn = true;
        while (goesOn) {
            byte[] bytes = readLine(buffered, number + 1);
            if (bytes == null) {
                return;
            }
            number++;
            try {
                String line = TypedText.decode("line " + number, bytes);
                goesOn = runLine(line.startsWith(BYTE_ORDER_MARK) ? line.substring(1) : line);
            } catch (IllegalArgumentException e) {
                if (number == 1) {
                    // The other lines would each fail with an error that hides the cause.
                    throw new IOException(e.getMessage() + "; save the script as UTF-8, not as UTF-16 or Latin-1", e);
                }
                refuse(e.getMessage());
            }
        }
    }

    /** Returns the next line without its newline, or null at the end of the input. */
    private static byte[] readLine(InputStream in, int number) throws IOException {
        int next = in.read();
        if (next < 0) {
            return null;
        }
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (next >= 0 && next != '\n') {
            if (line.size() == LINE_BYTES_MAX) {
                // The line may never end, so the shell does not look for the next one.
                throw new IOException("line " + number + " is longer than " + LINE_BYTES_MAX + " bytes");
            }
            line.write(next);
            next = in.read();
        }
        return line.toByteArray();
    }

    /** Runs one line, and returns whether the shell should continue. */
    private boolean runLine(String line) {

        List<String> words;
        try {
            words = Words.of(line);
        } catch (IllegalArgumentException e) {
            refuse(e.getMessage());
            return true;
        }
        if (words.isEmpty()) {
            return true;
        }
        String command = words.get(0);
        if (command.equals("exit") || command.equals("quit")) {
            if (words.size() > 1) {
                refuse(command + " takes no arguments; the exit code is that of the first line that failed");
            }
            return false;
        }
        if (!out.isWritable()) {
            // Exit code 0 would report that the rest of the script has run.
            err.println("kv: the output was closed, so the remaining commands were not run");
            recordExitCode(ExitCode.NOT_DONE);
            return false;
        }
        if (isPrintedRevert(words)) {
            recordExitCode(kv.execute(words.stream().skip(1).toArray(String[]::new)));
        } else if (commands.contains(command)) {
            recordExitCode(kv.execute(words.toArray(String[]::new)));
        } else if (UNAVAILABLE.contains(command)) {
            refuse(command + " is not available in the shell; run 'kv " + command + "' on its own");
        } else {
            refuse(CommandHints.explain(command, commands).orElse("unknown command '" + command + "'; try help"));
        }
        if (words.equals(List.of("help"))) {
            out.println("In the shell, omit 'kv', quote words that contain spaces, and type 'exit' to leave.");
        }
        // If the output is lost, the results of later commands would be lost too.
        return out.failure().isEmpty();
    }

    /**
     * Returns whether the line is a pasted revert command. Other commands print a complete {@code kv revert}, with its
     * global options first, for the user to paste.
     */
    private static boolean isPrintedRevert(List<String> words) {
        int at = 1;
        while (at < words.size() && words.get(at).matches("--[a-z-]+")) {
            at += 2;
        }
        return words.get(0).equals("kv") && at < words.size() && words.get(at).equals("revert");
    }

    private void refuse(String reason) {
        err.println("kv: " + reason);
        recordExitCode(ExitCode.REFUSED);
    }

    private void recordExitCode(int code) {
        exitCode = exitCode == ExitCode.DONE ? code : exitCode;
    }

    private Completer completer() {
        return new AggregateCompleter(
                new ArgumentCompleter(
                        new StringsCompleter("get"),
                        NullCompleter.INSTANCE,
                        new StringsCompleter(
                                "--read=lease",
                                "--read=quorum",
                                "--read=follower",
                                "--read=session",
                                "--max-staleness=2s"),
                        NullCompleter.INSTANCE),
                new ArgumentCompleter(
                        new StringsCompleter(Stream.concat(commands.stream(), Stream.of("exit"))
                                .filter(name -> !name.equals("get"))
                                .toList()),
                        NullCompleter.INSTANCE));
    }
}
