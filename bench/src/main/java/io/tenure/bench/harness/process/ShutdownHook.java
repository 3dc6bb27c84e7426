package io.tenure.bench.harness.process;

/** Cleans up if this JVM exits before the owner of the hook has done so. */
final class ShutdownHook {
    private final Thread thread;

    ShutdownHook(String name, Runnable cleanUp) {
        thread = new Thread(cleanUp, name);
        Runtime.getRuntime().addShutdownHook(thread);
    }

    /** Removes the hook, unless the JVM is already shutting down. */
    void remove() {
        try {
            Runtime.getRuntime().removeShutdownHook(thread);
        } catch (IllegalStateException e) {
            return; // The JVM is shutting down, so the hook does the cleanup.
        }
    }
}
