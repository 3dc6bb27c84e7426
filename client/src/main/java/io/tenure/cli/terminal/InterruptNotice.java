package io.tenure.cli.terminal;

import java.io.PrintWriter;
import java.util.function.Supplier;

/** While it is open, Ctrl-C or SIGTERM prints what the interrupted command has left undone. */
public final class InterruptNotice implements AutoCloseable {
    private final PrintWriter err;
    private final Thread hook;

    public InterruptNotice(PrintWriter err, String consequence) {
        this(err, () -> consequence);
    }

    /** Calls {@code consequence} at the interrupt, on another thread. */
    public InterruptNotice(PrintWriter err, Supplier<String> consequence) {
        this.err = err;
        hook = new Thread(() -> print(consequence.get()), "kv-interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Prints the notice on a new line, because the current one shows the progress and the echo of Ctrl-C. */
    private void print(String consequence) {
        err.println();
        err.println("kv: interrupted; " + consequence);
        err.flush();
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException alreadyExiting) {
            err.flush();
        }
    }
}
