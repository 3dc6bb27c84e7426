package io.tenure.cli.keys;

import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.TimeConverter;
import io.tenure.cli.terminal.StopSignals;
import io.tenure.cli.terminal.Watchdog;
import io.tenure.client.CallInterruptedException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Scan;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv lock}. */
@Command(
        name = "lock",
        customSynopsis = "kv lock [OPTIONS] KEY -- COMMAND [ARGUMENT...]",
        description = {
            "Run a command while holding a distributed lock.",
            "The command inherits standard input, output and error, and gets the fencing token in "
                    + LockCommand.TOKEN_VARIABLE
                    + ". If the lock is lost, kv stops the command and its descendants. On Ctrl-C or SIGTERM, kv stops"
                    + " them and then releases the lock. If kv dies, as by kill -9, they are killed and the lock"
                    + " expires.",
            ""
        },
        exitCodeListHeading = "%nkv exits with the command's exit code, except in these cases:%n",
        exitCodeList = {
            "1:invalid usage, or the command could not be started",
            "2:the cluster was unavailable; the command was not run",
            "3:the lock was lost, or the command could not be stopped",
            "4:the lock was not acquired within --wait; the command was not run",
            "5:denied; the command was not run"
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {
            "  kv lock locks/migrate -- ./migrate.sh --all",
            "  kv lock --wait 0 locks/backup -- ./backup.sh",
            "  kv lock locks/report -- sh -c 'echo $TENURE_FENCING_TOKEN'"
        })
public final class LockCommand extends Subcommand {
    static final String TOKEN_VARIABLE = "TENURE_FENCING_TOKEN";

    private static final String END_OF_OPTIONS = "--";

    @Parameters(index = "0", paramLabel = "KEY", description = "The lock's key. It exists while the lock is held.")
    private String key;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "The program and its arguments, which are passed on unchanged.")
    private List<String> words = List.of();

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "TTL of the lock, from 1s to 1d (default: " + DefaultTtl.TEXT
                            + "). kv renews the lock while the command runs."
                            + " It survives an outage of 47%% of this time. If kv dies, others wait up to this long, or longer if the leader changes.")
    private Duration timeToLive;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "How long to wait for the lock (default: no limit). With 0, kv tries once.")
    private Duration wait = ChronoUnit.FOREVER.getDuration();

    @Option(
            names = "--kill-after",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "After Ctrl-C or SIGTERM, how long the command has between SIGTERM and SIGKILL (default: 10s).")
    private Duration killAfter = Duration.ofSeconds(10);

    @Override
    public Integer call() throws IOException {
        if (timeToLive != null
                && (timeToLive.compareTo(Duration.ofSeconds(1)) < 0 || timeToLive.compareTo(Duration.ofDays(1)) > 0)) {
            throw usageError("--ttl must be between 1s and 1d");
        }
        Program program = Program.find(command());
        kv.queueMessages();
        // The wait for a lock outlasts outages, so a wrong address would make it wait forever without this read.
        Optional<KeyEntry> holder =
                kv.client().scan(Scan.of(KeyRange.key(key))).entries().stream().findFirst();
        if (holder.isPresent() && !wait.isZero()) {
            kv.err()
                    .println("kv: waiting for the lock " + KeyAnswers.quote(key) + ", held by "
                            + KeyAnswers.quote(new String(holder.get().valueBytes(), StandardCharsets.UTF_8)));
        }
        if (holder.isPresent() && !holder.get().hasTimeToLive()) {
            kv.warn("the key " + KeyAnswers.quote(key)
                    + " has no TTL, so it will not expire. If it holds data, give the lock a key of its own."
                    + " If it is an abandoned lock, remove it with 'kv delete'");
        }
        timeToLive = DefaultTtl.unless(timeToLive, kv.client());
        // Closing the KeepAlive releases the lock. Signals are handled until that is done.
        try (StopSignals signals = new StopSignals();
                KeepAlive keepAlive = new KeepAlive(kv.client(), timeToLive)) {
            return runLocked(new FencedLock(keepAlive, key, owner()), program, signals);
        }
    }

    private int runLocked(FencedLock lock, Program program, StopSignals signals) throws IOException {
        Optional<HeldKey> held = Optional.empty();
        try {
            held = signals.interrupting(() -> lock.acquire(wait));
        } catch (CallInterruptedException | NotDoneException | OutcomeUnknownException e) {
            if (!signals.hasArrived()) {
                kv.printError("the lock could not be acquired, so the command was not run: " + e.getMessage());
                return ExitCode.NOT_DONE;
            }
        }
        if (signals.hasArrived()) {
            return signals.exitCode();
        }
        if (held.isEmpty()) {
            kv.err().println("kv: the lock " + KeyAnswers.quote(key) + " is taken, so the command was not run");
            return ExitCode.CONDITION_FAILED;
        }
        return supervise(program, held.get(), signals);
    }

    private int supervise(Program program, HeldKey lock, StopSignals signals) throws IOException {
        try (Watchdog watchdog = new Watchdog(kv::warn)) {
            Map<String, String> variables = new HashMap<>(watchdog.variables());
            variables.put(TOKEN_VARIABLE, Long.toString(lock.token()));
            CompletableFuture<Process> child = new CompletableFuture<>();
            signals.forward(child, false, kv::warn);
            child.complete(program.start(variables));
            watchdog.watch(child.join());
            int exitCode = new LockedProcess(child.join(), lock, timeToLive, signals).await(killAfter, key, kv.err());
            watchdog.dismiss();
            return exitCode;
        }
    }

    /**
     * Requires {@code --} before the command, because kv would otherwise take options that are meant for the command.
     */
    private List<String> command() {
        List<String> all = spec.commandLine().getParent().getParseResult().originalArgs();
        int end = all.indexOf(END_OF_OPTIONS);
        int wordsAfterEnd = end < 0 ? 0 : all.size() - end - 1;
        // A key that begins with a dash needs a -- of its own: kv lock -- KEY -- COMMAND.
        boolean hasSecondEnd = wordsAfterEnd > words.size() && words.indexOf(END_OF_OPTIONS) == 0;
        List<String> command = hasSecondEnd ? words.subList(1, words.size()) : words;
        if (command.isEmpty() || wordsAfterEnd < words.size()) {
            throw usageError("a command is required after --, as in: kv lock KEY -- COMMAND");
        }
        return command;
    }

    /** The value of the lock's key, from which an operator can find the holder. */
    private static String owner() throws IOException {
        // InetAddress would ask DNS, which can take seconds.
        Path hostName = Path.of("/proc/sys/kernel/hostname");
        String host = Files.isReadable(hostName)
                ? " on " + Files.readAllLines(hostName).get(0)
                : "";
        return "kv lock, pid " + ProcessHandle.current().pid() + host;
    }
}
