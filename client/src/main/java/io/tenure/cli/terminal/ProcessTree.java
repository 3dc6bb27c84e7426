package io.tenure.cli.terminal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A process and its descendants. A process whose parent exits is no longer listed as a descendant, so the tree
 * remembers each one that a scan has found. A handle includes the start time of its process, so a reused process ID is
 * never signalled.
 */
public final class ProcessTree {
    private static final long POLL_NANOS = 20_000_000;

    /** Parents come before their children, so that a shell is signalled before it can start its next command. */
    private final Set<ProcessHandle> members = new LinkedHashSet<>();

    public ProcessTree(ProcessHandle root) {
        members.add(root);
    }

    /** Adds new descendants, and forgets the processes that have ended. */
    public void scan() {
        members.removeIf(member -> !isRunning(member));
        Set<ProcessHandle> found = new HashSet<>();
        for (ProcessHandle member : List.copyOf(members)) {
            if (!found.contains(member)) {
                List<ProcessHandle> descendants = member.descendants().toList();
                found.addAll(descendants);
                members.addAll(descendants);
            }
        }
    }

    /** Sends SIGTERM to all. */
    public void terminate() {
        scan();
        members.forEach(ProcessHandle::destroy);
    }

    /** Sends SIGKILL to all. */
    public void kill() {
        scan();
        members.forEach(ProcessHandle::destroyForcibly);
    }

    /** Sends SIGTERM to all, and SIGKILL after this time. Returns whether all have ended. */
    public boolean stop(Duration killAfter, Consumer<String> warnings) {
        terminate();
        awaitEnd(killAfter);
        kill();
        if (!awaitEnd(Duration.ofSeconds(2))) {
            warnings.accept("these processes could not be stopped: " + runningIds());
        }
        return !isRunning();
    }

    /** Waits up to this long, and returns whether all have ended. */
    public boolean awaitEnd(Duration longest) {
        Deadline end = Deadline.after(longest);
        while (isRunning() && !end.hasPassed()) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return !isRunning();
    }

    public boolean isRunning() {
        return members.stream().anyMatch(ProcessTree::isRunning);
    }

    public List<Long> runningIds() {
        return members.stream()
                .filter(ProcessTree::isRunning)
                .map(ProcessHandle::pid)
                .toList();
    }

    /**
     * The JDK reports a zombie as alive, and in a container without an init process an orphaned zombie stays forever.
     */
    public static boolean isRunning(ProcessHandle process) {
        try {
            String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            return !stat.startsWith(") Z", stat.lastIndexOf(')')) && process.isAlive();
        } catch (IOException e) {
            return process.isAlive(); // The process is gone, or this system has no /proc.
        }
    }
}
