package io.tenure.cli;

import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.WriteResult;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** What all subcommands share. The first line of a subcommand's description is its summary in {@code kv --help}. */
abstract class Subcommand implements Callable<Integer> {
    static final String EXAMPLES = "%nExamples:%n";
    static final String READ_MODES = "lease|quorum|follower|session";

    @ParentCommand
    Kv kv;

    @Spec
    CommandSpec spec;

    final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    final KeyAnswers answers(Spelling spelling) {
        return new KeyAnswers(kv.out(), kv.err(), kv.format(), spelling);
    }

    /** Runs a transaction, prints its result, and returns the exit code. */
    final int transact(TypedTransaction typed, AskOption ask, boolean printsSteps) throws IOException {
        WriteResult result = ask.execute(kv.client(), typed.transaction());
        kv.recordWrite(result.changed());
        answers(typed.spelling).print(typed, result, printsSteps);
        return result.held() ? Kv.DONE : Kv.CONDITION_FAILED;
    }

    /** Combines {@code --read} and {@code --max-staleness}, each of which is null if it is not given. */
    final ReadOptions readOptions(ReadMode mode, Duration maxStaleness) {
        if (maxStaleness != null && mode != null && mode != ReadMode.BOUNDED) {
            throw usageError("--max-staleness cannot be combined with --read");
        }
        try {
            return maxStaleness == null
                    ? ReadOptions.of(mode == null ? ReadMode.LEASE : mode)
                    : ReadOptions.notOlderThan(maxStaleness);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }
}
