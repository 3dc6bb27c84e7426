package io.tenure.cli.keys;

import com.google.protobuf.ByteString;
import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.UndoHint;
import io.tenure.cli.keys.KeyAnswers.Lines;
import io.tenure.cli.terminal.InterruptNotice;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands other than {@code set} that change keys. */
public final class WriteCommands {
    private WriteCommands() {}

    /** A subcommand that is one transaction. */
    abstract static class Atomic extends KeyCommand {
        @Mixin
        Spelling spelling;

        @Mixin
        AskOption ask;
    }

    @Command(
            name = "mset",
            description = "Set up to 10000 keys atomically.",
            footerHeading = KeyCommand.EXAMPLES,
            footer = "  kv mset host db1 port 5432")
    public static final class SetMany extends Atomic {
        @Parameters(paramLabel = "KEY VALUE", arity = "1..*", description = "Each key, followed by its value.")
        private List<String> words;

        @Override
        public Integer call() throws IOException {
            if (words.size() % 2 == 1) {
                throw new IOException("the value of '" + words.get(words.size() - 1) + "' is missing");
            }
            TypedTransaction typed = new TypedTransaction(spelling);
            for (int i = 0; i < words.size(); i += 2) {
                typed.read(List.of("set", words.get(i), words.get(i + 1)));
            }
            return transact(typed, ask, Lines.ONE_FOR_ALL);
        }
    }

    @Command(
            name = "add",
            description = {"Add to a counter and print its new value.", "An absent key counts as 0."},
            footerHeading = KeyCommand.EXAMPLES,
            footer = {"  kv add visits", "  kv add stock -5"})
    public static final class Add extends Atomic {
        @Parameters(index = "0", paramLabel = "KEY", description = "The counter's key.")
        private String key;

        @Parameters(
                index = "1",
                paramLabel = "N",
                arity = "0..1",
                description = "A 64-bit integer, which may be negative (default: 1).")
        private String amount = "1";

        @Mixin
        private ConditionOptions conditions;

        @Override
        public Integer call() throws IOException {
            TypedTransaction typed = new TypedTransaction(spelling).when(key, conditions);
            return transact(typed.read(List.of("add", key, amount)), ask, Lines.BARE_RESULTS);
        }
    }

    @Command(
            name = "expire",
            description = {"Set or remove the TTL of a key.", "The exit code is 4 if the key is absent."},
            footerHeading = KeyCommand.EXAMPLES,
            footer = {"  kv expire session/42 12h", "  kv expire session/42 never"})
    public static final class Expire extends Atomic {
        @Parameters(index = "0", paramLabel = "KEY", description = "The key to change.")
        private String key;

        @Parameters(index = "1", paramLabel = "TIME", description = "The new TTL, such as 30s, 12h or 7d, or 'never'.")
        private String time;

        @Mixin
        private ConditionOptions conditions;

        @Override
        public Integer call() throws IOException {
            TypedTransaction typed = new TypedTransaction(spelling).when(key, conditions);
            return transact(typed.read(List.of("if-present", key, "expire", key, time)), ask, Lines.ONE_FOR_ALL);
        }
    }

    @Command(
            name = "delete",
            aliases = "del",
            description = {
                "Delete one or more keys atomically (alias: del).",
                "For each key, it prints 1 if the key existed and 0 otherwise."
            },
            footerHeading = KeyCommand.EXAMPLES,
            footer = {"  kv delete host port", "  kv delete owner --if-value ann"})
    public static final class Delete extends Atomic {
        @Parameters(paramLabel = "KEY", arity = "1..*", description = "The keys to delete.")
        private List<String> keys;

        @Mixin
        private ConditionOptions conditions;

        @Override
        public Integer call() throws IOException {
            TypedTransaction typed = new TypedTransaction(spelling);
            for (String key : keys) {
                typed.when(key, conditions);
            }
            for (String key : keys) {
                typed.read(List.of("delete", key));
            }
            return transact(typed, ask, Lines.BARE_RESULTS);
        }
    }

    @Command(
            name = "delete-prefix",
            description = {
                "Delete all keys with a prefix and print their number.",
                "No reader sees a part of them gone. The command that undoes this is printed on standard error."
            },
            footerHeading = KeyCommand.EXAMPLES,
            footer = {"  kv delete-prefix session/ --dry-run", "  kv delete-prefix session/"})
    public static final class DeletePrefix extends KeyCommand {
        @Parameters(paramLabel = "PREFIX", description = "A literal prefix, without wildcards.")
        private String prefix;

        @Option(names = "--all", description = "Allow the empty prefix, which deletes every key.")
        private boolean allowsAll;

        @Option(names = "--dry-run", description = "Print how many keys would be deleted, and delete nothing.")
        private boolean isDryRun;

        @Mixin
        private Spelling spelling;

        @Override
        public Integer call() throws IOException {
            if (prefix.isEmpty() && !allowsAll) {
                throw new IOException("the prefix is empty; to delete every key, add --all");
            }
            KeyRange keys = KeyRange.prefix(spelling.bytes(prefix));
            if (isDryRun) {
                long count = kv.client().count(keys);
                Answers.printNumber(kv.out(), kv.format(), "wouldDelete", count);
                if (count == 0) {
                    explainNoMatch(prefix);
                }
                kv.err().println("kv: nothing was deleted, because this is a dry run");
                return ExitCode.DONE;
            }
            try (UndoHint undo = new UndoHint(kv, kv.client(), UndoHint.Writes.DELETIONS)) {
                return delete(keys, undo);
            }
        }

        private int delete(KeyRange keys, UndoHint undo) throws IOException {
            undo.include(ByteString.copyFrom(spelling.bytes(prefix)));
            InterruptNotice notice =
                    new InterruptNotice(kv.err(), () -> "the keys may have been deleted" + undo.afterInterrupt());
            try (notice) {
                long deleted = kv.client().deleteAll(keys);
                kv.recordWrite(deleted > 0);
                Answers.printNumber(kv.out(), kv.format(), "deleted", deleted);
                if (deleted > 0) {
                    // The sizes of the values are unknown, and two may be too large for one transaction.
                    undo.print(deleted > 1);
                } else {
                    explainNoMatch(prefix);
                }
                return ExitCode.DONE;
            } catch (NotDoneException | OutcomeUnknownException e) {
                kv.printError("the keys may have been deleted; run the command again. The last request ended with: "
                        + e.getMessage());
                undo.print(true);
                return ExitCode.UNKNOWN;
            }
        }
    }

    @Command(
            name = "txn",
            description = {
                "Run several steps atomically if all conditions succeed.",
                "If a condition fails, nothing changes and the exit code is 4.",
                "It prints one line for each step. In a pipe or a file, a line has only the result: the value for get, 1 or 0"
                        + " for delete, the sum for add, the length for append, and otherwise OK."
            },
            footerHeading = KeyCommand.EXAMPLES,
            footer = {"  kv txn if-value owner ann delete owner add released 1", "  kv txn add from -10 add to 10"})
    public static final class Transact extends Atomic {
        @Parameters(
                paramLabel = "WORD",
                arity = "1..*",
                description = {
                    "The conditions, followed by the steps.",
                    "Conditions: " + TypedTransaction.CONDITIONS,
                    "Steps: " + TypedTransaction.STEPS
                })
        private List<String> words;

        @Override
        public Integer call() throws IOException {
            TypedTransaction typed = new TypedTransaction(spelling).read(words);
            return transact(typed, ask, kv.printsToTerminal() ? Lines.LABELED_RESULTS : Lines.BARE_RESULTS);
        }
    }
}
