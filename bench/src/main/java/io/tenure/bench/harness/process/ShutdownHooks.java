package io.tenure.bench.harness.process;

/** Removes shutdown hooks safely. */
public final class ShutdownHooks {
    private ShutdownHooks() {}

    /** Removes a hook, unless the JVM is already shutting down. */
    public static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // The JVM is shutting down, so the hook does the cleanup.
        }
    }
}
