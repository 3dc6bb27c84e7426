package io.tenure.cli.terminal;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jline.utils.Signals;

/** While it is open, SIGHUP, SIGINT and SIGTERM are recorded instead of ending this process. */
public final class StopSignals implements AutoCloseable {
    /** Shells report a process that a signal ended with this number plus the signal's. */
    public static final int EXIT_CODE_BASE = 128;

    private static final int SIGINT = 2;
    private static final Map<String, Integer> NUMBERS = Map.of("HUP", 1, "INT", SIGINT, "TERM", 15);

    private final Map<String, Object> previousHandlers = new HashMap<>();
    /** The number of the first signal; 0 until one arrives. */
    private volatile int first;

    private Thread waiter;

    public StopSignals() {
        NUMBERS.forEach((name, number) -> previousHandlers.put(name, Signals.register(name, () -> record(number))));
    }

    /**
     * Passes on the signals that make a service reload or reopen its files, also those that arrive before it has
     * started. The JVM keeps SIGQUIT for itself, and needs SIGUSR2 only for Flight Recorder.
     */
    public void forward(CompletableFuture<Process> child, boolean includesHup, Consumer<String> warnings) {
        for (String name : List.of("USR1", "USR2", "WINCH", "ALRM", "HUP")) {
            if (includesHup || !name.equals("HUP")) {
                previousHandlers.putIfAbsent(name, Signals.register(name, () -> send(name, child.join(), warnings)));
            }
        }
    }

    /** Java itself can send only SIGTERM and SIGKILL. */
    private static void send(String name, Process child, Consumer<String> warnings) {
        try {
            if (child.isAlive()) {
                new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " " + child.pid())
                        .inheritIO()
                        .start();
            }
        } catch (IOException e) {
            warnings.accept("SIG" + name + " could not be passed on: " + e.getMessage());
        }
    }

    private synchronized void record(int number) {
        if (first == 0) {
            first = number;
        }
        if (waiter != null) {
            waiter.interrupt();
        }
    }

    /** Runs {@code wait}, and interrupts it if a signal arrives. The interrupt does not outlast this method. */
    public <T> T interrupting(Supplier<T> wait) {
        setWaiter(Thread.currentThread());
        try {
            return wait.get();
        } finally {
            setWaiter(null);
            Thread.interrupted();
        }
    }

    private synchronized void setWaiter(Thread thread) {
        waiter = thread;
        if (hasArrived()) {
            record(first);
        }
    }

    public boolean hasArrived() {
        return first != 0;
    }

    public boolean isCtrlC() {
        return first == SIGINT;
    }

    public int exitCode() {
        return EXIT_CODE_BASE + first;
    }

    @Override
    public void close() {
        previousHandlers.forEach(Signals::unregister);
    }
}
