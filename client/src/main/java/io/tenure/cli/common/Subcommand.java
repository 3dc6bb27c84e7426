package io.tenure.cli.common;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** What all subcommands share. The first line of a subcommand's description is its summary in {@code kv --help}. */
public abstract class Subcommand implements Callable<Integer> {
    public static final String EXAMPLES = "%nExamples:%n";

    @ParentCommand
    public Invocation kv;

    @Spec
    public CommandSpec spec;

    /** Refuses each of these options unless what it requires is given. */
    public final void require(boolean isGiven, String required, String... options) {
        for (String option : options) {
            if (!isGiven && kv.isGiven(option)) {
                throw usageError(option + " requires " + required);
            }
        }
    }

    /** Parses an option's value with a parser that throws {@link IllegalArgumentException}. */
    public final <T> T parse(String option, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), option + " is invalid: " + e.getMessage(), e);
        }
    }

    /** Returns whether {@code --} comes right before these last words of the command line. */
    public final boolean followsDashes(List<String> command) {
        List<String> words = spec.commandLine().getParseResult().originalArgs();
        return words.get(words.size() - command.size() - 1).equals("--");
    }

    public final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
