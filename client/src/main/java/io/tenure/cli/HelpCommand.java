package io.tenure.cli;

import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.terminal.CommandHints;
import java.util.List;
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
    @Parameters(
            paramLabel = "COMMAND",
            arity = "0..3",
            description = "The name of a command, such as set or members add.")
    private List<String> names = List.of();

    @Override
    public Integer call() {
        CommandLine root = spec.commandLine().getParent();
        CommandLine asked = root;
        for (String name : names) {
            asked = asked.getSubcommands().get(name);
            if (asked == null) {
                String typed = String.join(" ", names);
                throw new ParameterException(
                        root, CommandHints.explain(typed, Commands.names()).orElse("unknown command '" + typed + "'"));
            }
        }
        asked.usage(kv.out());
        return ExitCode.DONE;
    }
}
