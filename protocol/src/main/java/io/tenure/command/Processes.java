package io.tenure.command;

/** Waits for child processes. */
public final class Processes {
    private Processes() {}

    /** Waits for the process, also if interrupted. Unlike {@link Process#onExit}, it needs no new thread. */
    public static int exitCodeOf(Process process) {
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    return process.waitFor();
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
