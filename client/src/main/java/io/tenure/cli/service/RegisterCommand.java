package io.tenure.cli.service;

import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.TimeConverter;
import io.tenure.cli.keys.DefaultTtl;
import io.tenure.cli.keys.Program;
import io.tenure.cli.shell.Words;
import io.tenure.cli.terminal.Deadline;
import io.tenure.cli.terminal.ProcessTree;
import io.tenure.cli.terminal.StopSignals;
import io.tenure.command.Processes;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv register}. */
@Command(
        name = "register",
        customSynopsis = "kv register [OPTIONS] KEY VALUE [-- COMMAND [ARGUMENT...]]",
        description = {
            "Keep a key while a service runs, for service discovery.",
            "The key exists while the command runs and the check passes. Trouble in the cluster never stops or delays"
                    + " the command. On Ctrl-C or SIGTERM, kv tries for two seconds to delete the key, and then stops"
                    + " the command. kv exits with the command's exit code.",
            "kv passes on SIGUSR1, SIGUSR2, SIGWINCH and SIGALRM. It cannot pass on SIGQUIT, SIGKILL or SIGSTOP."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv register web/a 10.0.0.7:80 --check 'curl -fs localhost' -- ./server"})
public final class RegisterCommand extends Subcommand {
    private static final long POLL_NANOS = 50_000_000;

    /** A terminal sends Ctrl-C to the command too, and a SIGTERM right after it would disturb its cleanup. */
    private static final Duration CTRL_C_HEAD_START = Duration.ofSeconds(2);

    @Parameters(index = "0", paramLabel = "KEY", description = "The key of this instance.")
    private String key;

    @Parameters(index = "1", paramLabel = "VALUE", description = "What others need to know, such as its address.")
    private String value;

    @Parameters(index = "2..*", paramLabel = "COMMAND", description = "The service. Without it, kv runs until stopped.")
    private List<String> command = List.of();

    @Option(names = "--check", paramLabel = "COMMAND", description = "A health check, which runs without a shell.")
    private String checkLine;

    @Option(
            names = "--check-interval",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "The pause between checks (default: 2s).")
    private Duration checkInterval = Duration.ofSeconds(2);

    @Option(
            names = "--failures",
            paramLabel = "N",
            description = "Delete the key after N failed checks in a row (default: 1).")
    private int failuresMax = 1;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "The key's TTL, from 1s to 1d (default: " + DefaultTtl.TEXT
                    + "). A check times out after a third of it.")
    private Duration timeToLive;

    @Option(
            names = "--kill-after",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "How long the command has between SIGTERM and SIGKILL (default: 10s).")
    private Duration killAfter = Duration.ofSeconds(10);

    @Option(
            names = "--drain",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "When stopping, delete the key, wait this long, and signal the command before its workers.")
    private Duration drain;

    @Option(names = "--forward-hup", description = "Pass SIGHUP on to the command instead of stopping it.")
    private boolean forwardsHup;

    private final CountDownLatch hasEnded = new CountDownLatch(1);
    private volatile boolean isHealthy;

    @Override
    public Integer call() throws IOException {
        checkUsage();
        Program check = checkLine == null ? null : Program.find(parse("--check", () -> Words.ofProgram(checkLine)));
        Program program = command.isEmpty() ? null : Program.find(command);
        try (StopSignals signals = new StopSignals()) {
            Process process;
            try (RenewedKey registration = new RenewedKey(kv, key, timeToLive, false)) {
                process = program == null ? null : start(program, signals);
                registerWhile(
                        () -> !signals.hasArrived() && (process == null || process.isAlive()), registration, check);
            }
            return process == null ? ExitCode.DONE : stop(process, signals.isCtrlC());
        }
    }

    private Process start(Program program, StopSignals signals) throws IOException {
        CompletableFuture<Process> child = new CompletableFuture<>();
        signals.forward(child, forwardsHup, kv::warn);
        child.complete(program.withSigquit().start(Map.of()));
        return child.join();
    }

    private void checkUsage() {
        if (key.isEmpty() || (command.isEmpty() ? followsDashes(List.of(value)) : !followsDashes(command))) {
            throw usageError("give a key and one value, as in: kv register KEY 'THE VALUE' -- COMMAND");
        }
        String tooLong = Limits.tooLong("key", key.getBytes(StandardCharsets.UTF_8).length, Limits.KEY_BYTES_MAX);
        if (tooLong != null) {
            throw usageError("cannot register " + tooLong);
        }
        if (timeToLive != null
                && (timeToLive.compareTo(Duration.ofSeconds(1)) < 0 || timeToLive.compareTo(Duration.ofDays(1)) > 0)) {
            throw usageError("--ttl must be between 1s and 1d");
        }
        if (kv.isInShell()) {
            throw usageError("register is not available in the shell");
        }
        require(checkLine != null && !checkInterval.isZero(), "--check, and a time above 0", "--check-interval");
        require(checkLine != null && failuresMax > 0, "--check, and a number from 1", "--failures");
        require(!command.isEmpty(), "a command", "--kill-after", "--drain", "--forward-hup");
    }

    private void registerWhile(BooleanSupplier isRunning, RenewedKey registration, Program check) {
        if (check != null) {
            new Thread(() -> keepChecking(check, registration), "kv-check").start();
        }
        while (isRunning.getAsBoolean() && !Thread.interrupted()) {
            registration.set(check == null || isHealthy ? value : null);
            LockSupport.parkNanos(POLL_NANOS);
        }
        registration.set(null);
        hasEnded.countDown();
    }

    private void keepChecking(Program check, RenewedKey registration) {
        String printed = "the check passes";
        long failures = 0;
        try {
            do {
                TimeLimit limit =
                        new TimeLimit("the check", registration.timeToLive().dividedBy(3), kv::warn);
                String failure = limit.run(check, true);
                failures = failure == null ? 0 : failures + 1;
                isHealthy = failure == null || (isHealthy && failures < failuresMax);
                String effect = isHealthy ? ", but the key stays for now" : ", so the key is not registered";
                String message = failure == null ? "the check passes" : failure + effect;
                if (!message.equals(printed)) {
                    kv.err().println("kv: " + message);
                }
                printed = message;
            } while (!hasEnded.await(checkInterval.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            isHealthy = false;
        }
    }

    private int stop(Process process, boolean isCtrlC) {
        ProcessTree tree = new ProcessTree(process.toHandle());
        tree.scan();
        tree.awaitEnd(isCtrlC ? CTRL_C_HEAD_START : Duration.ZERO);
        Duration rest = killAfter;
        if (drain != null) {
            ProcessTree master = new ProcessTree(process.toHandle());
            master.awaitEnd(drain);
            tree.scan(); // Workers cannot be found once their master has exited.
            Deadline end = Deadline.after(killAfter);
            process.toHandle().destroy();
            master.awaitEnd(killAfter);
            rest = Duration.ofNanos(end.remainingNanos());
        }
        return tree.stop(rest, kv::warn) ? Processes.exitCodeOf(process) : ExitCode.UNKNOWN;
    }
}
