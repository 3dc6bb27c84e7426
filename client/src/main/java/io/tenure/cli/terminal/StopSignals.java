package io.tenure.cli.terminal;

import java.util.HashMap;
import java.util.Map;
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
