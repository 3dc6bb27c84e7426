package io.tenure.command;

/** Error messages for a JVM that lacks memory or a module. */
public final class JvmLimits {
    private JvmLimits() {}

    /** Says how to give {@code kv} more memory. */
    public static String outOfMemory(OutOfMemoryError error) {
        long heapMib = Runtime.getRuntime().maxMemory() >> 20;
        return "out of memory (" + error.getMessage() + ") with a heap of " + heapMib
                + " MiB; set a larger one, as in TENURE_KV_JAVA_OPTS=-Xmx" + Math.max(512, 2 * heapMib) + "m";
    }

    /** Says that the runtime lacks this module or class. */
    public static String lacks(String what) {
        return "the Java runtime in " + System.getProperty("java.home") + " lacks " + what
                + "; use a full JRE or JDK, or add the module with jlink --add-modules";
    }
}
