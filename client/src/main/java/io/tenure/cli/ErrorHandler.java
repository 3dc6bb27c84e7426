package io.tenure.cli;

import io.tenure.cli.common.Connection;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.keys.AskOption;
import io.tenure.cli.keys.LockCommand;
import io.tenure.cli.members.MembersCommand;
import io.tenure.cli.terminal.CommandHints;
import io.tenure.client.CallInterruptedException;
import io.tenure.client.DeniedException;
import io.tenure.client.InvalidRequestException;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import org.jline.utils.Levenshtein;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionExceptionHandler;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Prints the error message of a failed command, and returns its exit code. */
final class ErrorHandler implements IExecutionExceptionHandler, IParameterExceptionHandler {
    private static final int TYPO_CHARS_MAX = 2;
    private static final String END_OF_OPTIONS = "put -- before arguments that begin with a dash, as in: kv ";

    private final Connection connection;

    ErrorHandler(Connection connection) {
        this.connection = connection;
    }

    @Override
    public int handleExecutionException(Exception failure, CommandLine line, ParseResult parsed) throws Exception {
        String message = "kv: " + failure.getMessage();
        if (failure instanceof OutcomeUnknownException unknown) {
            String advice = unknown.isRequestIdForgotten()
                    ? "; a retry cannot find out the outcome, so read the key to see whether the write was applied"
                    : unknown.requestId().map(id -> "; " + AskOption.advice(id)).orElse("");
            line.getErr().println(message + connection.origin() + advice);
            return ExitCode.UNKNOWN;
        }
        if (failure instanceof NotDoneException notDone) {
            String advice = notDone.isLeaderMissing() ? "; run 'kv health' for the next step" : "";
            line.getErr().println(message + advice + connection.origin());
            return ExitCode.NOT_DONE;
        }
        if (failure instanceof CallInterruptedException) {
            line.getErr().println(message + connection.origin());
            return ExitCode.NOT_DONE;
        }
        if (failure instanceof DeniedException) {
            line.getErr().println(message);
            return ExitCode.DENIED;
        }
        if (failure instanceof InvalidRequestException || failure instanceof IOException) {
            line.getErr().println(message);
            return ExitCode.REFUSED;
        }
        throw failure;
    }

    @Override
    public int handleParseException(ParameterException wrong, String[] args) {
        CommandLine line = wrong.getCommandLine();
        if (line.getParent() != null
                && !line.getParent().getUnmatchedArguments().isEmpty()) {
            // In "kv sett get", the mistake is the first word, not the key that get lacks.
            CommandLine root = line.getParent();
            return handleParseException(new UnmatchedArgumentException(root, root.getUnmatchedArguments()), args);
        }
        PrintWriter err = line.getErr();
        err.println("kv: " + message(wrong, line));
        err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
        return ExitCode.REFUSED;
    }

    /** Reports that a help option was given together with a key or a value. */
    static int helpWithArguments(CommandLine line) {
        PrintWriter err = line.getErr();
        err.println("kv: nothing was done, because an argument is a help option; " + END_OF_OPTIONS + usage(line));
        line.usage(err);
        return ExitCode.REFUSED;
    }

    private static String message(ParameterException wrong, CommandLine line) {
        List<String> unmatched = line.getUnmatchedArguments();
        if (!unmatched.isEmpty() && unmatched.get(0).matches("--at(=.*)?")) {
            return "unknown option '--at'; get, scan and export accept it, as in: kv get KEY --at 10m."
                    + " For history use --until, and for revert use --to";
        }
        boolean isMissingText = wrong instanceof MissingParameterException missing
                && missing.getMissing().stream().allMatch(arg -> arg.isPositional());
        if (unmatched.isEmpty() || !(isMissingText || wrong instanceof UnmatchedArgumentException)) {
            return wrong.getMessage();
        }
        String first = unmatched.get(0);
        boolean takesCommand = !line.getSubcommands().isEmpty();
        boolean takesText = !takesCommand
                && !(line.getCommand() instanceof MembersCommand.Change)
                && !line.getCommandSpec().qualifiedName().startsWith("kv user");
        if (first.startsWith("-")) {
            return unknownOption(first, line, takesText ? "; " + END_OF_OPTIONS + usage(line) : "");
        }
        if (!takesCommand) {
            return "unexpected argument '" + first + "'" + (takesText ? "; quote text that contains spaces" : "");
        }
        Optional<String> hint = CommandHints.explain(first, Commands.names());
        if (line.getParent() == null && hint.isPresent()) {
            return hint.get();
        }
        Optional<String> ours = CommandHints.insteadOfUserCommand(first);
        if (line.getCommandName().equals("user") && ours.isPresent()) {
            return "unknown command '" + first + "'; use " + ours.get();
        }
        List<String> similar =
                wrong instanceof UnmatchedArgumentException unknown ? unknown.getSuggestions() : List.of();
        // Keep only likely typos, because the parser suggests any command that shares two letters with the word.
        return "unknown command '" + first + "'"
                + similar.stream()
                        .filter(name -> Levenshtein.distance(name, first) <= TYPO_CHARS_MAX)
                        .findFirst()
                        .map(name -> "; did you mean '" + name + "'?")
                        .orElse("");
    }

    private static String unknownOption(String word, CommandLine line, String dashAdvice) {
        String name = word.split("=", 2)[0];
        // The option may be meant for the program that the command runs.
        boolean runsProgram = List.of("lock", "register").contains(line.getCommandName());
        String command = line.getCommandSpec().qualifiedName().replaceFirst("^kv ", "");
        return CommandHints.insteadOfOption(name, command)
                .map(ours -> "unknown option '" + name + "'; use " + ours + (runsProgram ? dashAdvice : ""))
                .orElse("unknown option '" + word + "'" + dashAdvice);
    }

    /** The command's syntax with {@code --}, after which no argument is read as an option. */
    private static String usage(CommandLine line) {
        if (line.getCommand() instanceof LockCommand) {
            return "lock KEY -- COMMAND";
        }
        if (line.getCommandName().equals("register")) {
            return "register KEY VALUE -- COMMAND";
        }
        StringBuilder usage = new StringBuilder(line.getCommandName()).append(" --");
        line.getCommandSpec()
                .positionalParameters()
                .forEach(word -> usage.append(' ').append(word.paramLabel()));
        return usage.toString();
    }
}
