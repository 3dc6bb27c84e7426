package io.tenure.cli;

import io.tenure.client.InvalidRequestException;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** What is told to somebody who did not get what they asked for, and the exit code that goes with it. */
final class Complaints {
    private static final String END_OF_OPTIONS = "what begins with a dash and is text goes after --, as in: kv ";

    private Complaints() {}

    /** A command ran and failed. */
    static int failed(Exception failure, CommandLine line, ParseResult parsed) throws Exception {
        String advice = failure instanceof OutcomeUnknownException unknown
                ? unknown.requestId().map(id -> "; " + AskOption.advice(id)).orElse("")
                : "";
        line.getErr().println("kv: " + failure.getMessage() + advice);
        if (failure instanceof OutcomeUnknownException) {
            return Kv.UNKNOWN;
        }
        if (failure instanceof NotDoneException) {
            return Kv.NOT_DONE;
        }
        if (failure instanceof InvalidRequestException || failure instanceof IOException) {
            return Kv.REFUSED;
        }
        throw failure;
    }

    /** What was typed means nothing. */
    static int misused(ParameterException wrong, String... args) {
        CommandLine line = wrong.getCommandLine();
        PrintWriter err = line.getErr();
        err.println("kv: " + message(wrong, line));
        err.println("Try '" + line.getCommandSpec().qualifiedName() + " --help'.");
        return Kv.REFUSED;
    }

    /** Help was asked for beside a key or a value. */
    static int helpBesideText(CommandLine line) {
        PrintWriter err = line.getErr();
        err.println("kv: nothing was done, as one of these words asks for help; " + END_OF_OPTIONS + usage(line));
        line.usage(err);
        return Kv.REFUSED;
    }

    private static String message(ParameterException wrong, CommandLine line) {
        List<String> unmatched = line.getUnmatchedArguments();
        boolean isMissingText = wrong instanceof MissingParameterException missing
                && missing.getMissing().stream().allMatch(arg -> arg.isPositional());
        if (unmatched.isEmpty() || !(isMissingText || wrong instanceof UnmatchedArgumentException)) {
            return wrong.getMessage();
        }
        String first = unmatched.get(0);
        boolean isRoot = line.getParent() == null;
        if (first.startsWith("-")) {
            return "unknown option '" + first + "'" + (isRoot ? "" : "; " + END_OF_OPTIONS + usage(line));
        }
        if (!isRoot) {
            return "'" + first + "' is one word too many; quote text that holds spaces";
        }
        List<String> similar =
                wrong instanceof UnmatchedArgumentException unknown ? unknown.getSuggestions() : List.of();
        return "unknown command '" + first + "'"
                + (similar.isEmpty() ? "" : "; did you mean '" + similar.get(0) + "'?");
    }

    /** The command with its words, none of which can be an option. */
    private static String usage(CommandLine line) {
        StringBuilder usage = new StringBuilder(line.getCommandName()).append(" --");
        line.getCommandSpec()
                .positionalParameters()
                .forEach(word -> usage.append(' ').append(word.paramLabel()));
        return usage.toString();
    }
}
