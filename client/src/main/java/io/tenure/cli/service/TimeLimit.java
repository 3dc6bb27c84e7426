package io.tenure.cli.service;

import io.tenure.cli.keys.Program;
import io.tenure.cli.terminal.Deadline;
import io.tenure.cli.terminal.ProcessTree;
import io.tenure.command.Processes;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Supervises the runs of a check or a reload.
 *
 * @param name what messages call the program, such as "the check"
 */
public record TimeLimit(String name, Duration timeout, Duration warnAfter, Consumer<String> warnings) {
    private static final Duration KILL_AFTER = Duration.ofSeconds(2);

    public TimeLimit(String name, Duration timeout, Consumer<String> warnings) {
        this(name, timeout, Duration.ofSeconds(30), warnings);
    }

    /** Runs a program that must not outlive kv, and returns why it has failed, or null. */
    public String run(Program program, boolean isQuiet) {
        try {
            Process process = program.start(Map.of(), isQuiet);
            Thread killer = new Thread(new ProcessTree(process.toHandle())::kill);
            Runtime.getRuntime().addShutdownHook(killer);
            String failure = await(process);
            Runtime.getRuntime().removeShutdownHook(killer);
            return failure;
        } catch (IOException e) {
            return e.getMessage();
        } catch (IllegalStateException isExiting) {
            return name + " was stopped, because kv is exiting";
        }
    }

    /** Waits for a child process, and returns why it has failed, or null. */
    public String await(Process process) {
        if (!endsInTime(process.toHandle())) {
            return name + " timed out";
        }
        int code = Processes.exitCodeOf(process);
        return code == 0 ? null : name + " failed with exit code " + code;
    }

    /** Waits for a process. After the timeout, it stops the process and its descendants. */
    public boolean endsInTime(ProcessHandle process) {
        ProcessTree tree = new ProcessTree(process);
        Deadline end = Deadline.after(timeout);
        if (timeout.compareTo(warnAfter) > 0 && !tree.awaitEnd(warnAfter)) {
            warnings.accept(name + " is still running after " + warnAfter.toSeconds() + " s, as process "
                    + process.pid() + "; its next run must wait");
        }
        if (tree.awaitEnd(Duration.ofNanos(end.remainingNanos()))) {
            return true;
        }
        tree.stop(KILL_AFTER, warnings);
        return false;
    }
}
