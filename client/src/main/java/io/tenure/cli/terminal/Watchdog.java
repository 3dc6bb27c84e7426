package io.tenure.cli.terminal;

import io.tenure.command.Processes;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Kills a command and its descendants when this JVM ends, even by SIGKILL. It is a shell that reads a pipe from the
 * JVM, which the kernel closes however the JVM ends. Windows has no such shell, so there it does nothing. Thread-safe.
 */
public final class Watchdog implements AutoCloseable {
    /**
     * Each line of input is the command's process ID, or empty if there is none. The script stops every process before
     * it looks for children, so that none can escape by forking or by losing its parent. On Linux, it also finds
     * processes by the variable in $1: orphans, and a command that the JVM was just starting. That command may need a
     * moment to get its environment, which is the reason for the second search.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM TSTP USR1 USR2 ALRM
            export LC_ALL=C PATH="/usr/bin:/bin:$PATH"
            echo
            root=
            while read -r line; do root=$line; done
            numbers() { tr -c '0-9\\n' ' '; }
            parents() {
              if [ -r /proc/self/status ]; then grep -H '^PPid:' /proc/[0-9]*/status | numbers
              else ps -A -o pid= -o ppid=; fi
            }
            candidates() {
              grep -l "$1" /proc/[0-9]*/environ | numbers
              parents | while read -r pid parent; do case $stopped in *" $parent "*) echo "$pid" ;; esac; done
            }
            end_all() {
              stopped=' ' before=
              [ -n "$root" ] && kill -s STOP "$root" && stopped=" $root "
              while [ "$stopped" != "$before" ]; do
                before=$stopped
                for pid in $(candidates "$1"); do
                  case $stopped in *" $pid "*) ;; *) kill -s STOP "$pid" && stopped="$stopped$pid " ;; esac
                done
              done
              for pid in $stopped; do kill -s KILL "$pid"; done
            }
            end_all "$1"
            [ -n "$root" ] || { sleep 1; end_all "$1"; }
            """;

    /** The name is unique, so that a nested watchdog adds its variable instead of replacing this one. */
    private final String variable =
            "TENURE_WATCHDOG_" + UUID.randomUUID().toString().replace("-", "");

    private final Consumer<String> warnings;

    /** Null on Windows, and once this is closed. */
    private Process shell;

    private String lastLine = "";

    /** Returns once the watchdog is ready, so create it before the command. */
    public Watchdog(Consumer<String> warnings) throws IOException {
        this.warnings = warnings;
        if (File.separatorChar == '/') {
            start();
        }
    }

    private synchronized void start() throws IOException {
        Process started = new ProcessBuilder("/bin/sh", "-c", SCRIPT, "watchdog", variable)
                .redirectError(Redirect.DISCARD)
                .start();
        if (started.getInputStream().read() < 0) {
            throw new IOException("/bin/sh has exited instead of watching the command");
        }
        shell = started;
        send(lastLine);
        var _ = started.onExit().thenRun(this::replace);
    }

    private synchronized void replace() {
        try {
            if (shell != null) {
                start();
                warnings.accept("the watchdog of the command was killed, and has been replaced");
            }
        } catch (IOException e) {
            warnings.accept("the watchdog was killed, so the command would survive the death of kv: " + e.getMessage());
        }
    }

    /** Returns what the command's environment must include. */
    public Map<String, String> variables() {
        return Map.of(variable, "1");
    }

    /** Names the command, until it exits and its ID can be reused. */
    public void watch(Process command) {
        send(Long.toString(command.pid()));
        var _ = command.onExit().thenRun(() -> send(""));
    }

    /** Ends the watchdog, and spares what the command has left running. */
    public synchronized void dismiss() {
        if (shell != null) {
            shell.toHandle().destroyForcibly();
        }
        close();
    }

    private synchronized void send(String line) {
        lastLine = line;
        try {
            if (shell != null) {
                shell.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
                shell.getOutputStream().flush();
            }
        } catch (IOException e) {
            shell.destroyForcibly(); // Its replacement gets the line.
        }
    }

    /** Kills the command and its descendants, unless the watchdog was dismissed, and waits until that is done. */
    @Override
    public synchronized void close() {
        Process ending = shell;
        shell = null;
        if (ending != null) {
            try {
                ending.getOutputStream().close();
            } catch (IOException e) {
                ending.destroyForcibly(); // Only a shell that has died leaves input unread.
            }
            var _ = Processes.exitCodeOf(ending);
        }
    }
}
