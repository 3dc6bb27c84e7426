package io.tenure.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code kv help}. */
@Command(
        name = "help",
        description = "List the commands, or show the help of one command.",
        footerHeading = Subcommand.EXAMPLES,
        footer = "  kv help set")
final class HelpCommand extends Subcommand {
    @Parameters(paramLabel = "COMMAND", arity = "0..1", description = "The name of a command.")
    private String command;

    @Override
    public Integer call() {
        CommandLine root = spec.commandLine().getParent();
        CommandLine asked = command == null ? root : root.getSubcommands().get(command);
        if (asked == null) {
            throw new ParameterException(root, "unknown command '" + command + "'");
        }
        asked.usage(kv.out());
        return Kv.DONE;
    }
}
