package io.tenure.cli.keys;

import io.tenure.cli.common.AtOption;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Subcommand;
import io.tenure.client.ReadMode;
import io.tenure.client.ReadOptions;
import io.tenure.client.WriteResult;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.ParameterException;

/** What the commands that read or write keys share. */
abstract class KeyCommand extends Subcommand {
    static final String READ_MODES = "lease|quorum|follower|session";

    final KeyAnswers answers(Spelling spelling) {
        return new KeyAnswers(kv.out(), kv.err(), kv.format(), spelling);
    }

    /** Runs a transaction, prints its result, and returns the exit code. */
    final int transact(TypedTransaction typed, AskOption ask, KeyAnswers.Lines lines) throws IOException {
        WriteResult result = ask.execute(kv.client(), typed.transaction());
        kv.recordWrite(result.changed());
        answers(typed.spelling).print(typed, result, lines);
        return result.held() ? ExitCode.DONE : ExitCode.CONDITION_FAILED;
    }

    /** Explains why a prefix that looks like a pattern has selected no key. The prefix is null if none was given. */
    final void explainNoMatch(String prefix) {
        if (prefix != null && (prefix.contains("*") || prefix.contains("?"))) {
            kv.err()
                    .println("kv: no key begins with " + KeyAnswers.quote(prefix) + "; a prefix has no wildcards, and "
                            + KeyAnswers.quote(prefix.split("[*?]", 2)[0]) + " selects all keys that begin with it");
        }
    }

    final void refuseReadModeWith(AtOption at, ReadMode mode, Duration maxStaleness) {
        if (at.isGiven() && (mode != null || maxStaleness != null)) {
            throw usageError("--at names one exact state, so it cannot be combined with --read or --max-staleness");
        }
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
