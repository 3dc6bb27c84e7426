package io.tenure.command;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;

/** Runs a command with UTF-8 arguments and output, and fails it if its output could not be written. */
public final class CommandProcess {
    private CommandProcess() {}

    /** The body of a command. */
    @FunctionalInterface
    public interface Command {
        /** Returns the exit code. */
        int run(CommandOutput out, PrintWriter err, String... args);
    }

    /**
     * Runs a command on standard output and error, both in UTF-8.
     *
     * @param name begins each message
     * @param refused exit code if the arguments can't be read, or if the command succeeded and its output did not
     *     arrive
     * @param args as the JVM hands them to {@code main}
     */
    public static int run(String name, int refused, String[] args, Command command) {
        LaunchMechanism.FORK.select(); // A command has a small heap, so the pause is short.
        CommandOutput out = new CommandOutput(new FileOutputStream(FileDescriptor.out));
        PrintWriter err = new PrintWriter(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
        String[] typed;
        try {
            typed = TypedText.arguments(args);
        } catch (IllegalArgumentException e) {
            err.println(name + ": " + e.getMessage());
            return refused;
        }
        int code;
        try {
            code = command.run(out, err, typed);
        } catch (NoClassDefFoundError e) {
            if (!String.valueOf(e.getMessage()).matches("(javax?|jdk|sun|com/sun)/.*")) {
                throw e;
            }
            err.println(name + ": "
                    + JvmLimits.lacks("the module with " + e.getMessage().replace('/', '.')));
            return refused;
        }
        if (code == 0 && out.failure().isPresent()) {
            err.println(name + ": can't write to standard output: "
                    + out.failure().get().getMessage());
            return refused;
        }
        return code;
    }
}
