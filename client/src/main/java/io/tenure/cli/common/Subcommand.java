package io.tenure.cli.common;

import java.util.concurrent.Callable;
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

    public final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
