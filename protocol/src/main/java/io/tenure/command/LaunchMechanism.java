package io.tenure.command;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** How Java starts programs on Linux. The JVM reads the choice once, at the latest when it starts a program. */
public enum LaunchMechanism {
    /** Java's default. It uses the JDK's jspawnhelper, which refuses a running JVM once an update has replaced it. */
    POSIX_SPAWN,
    /** It pauses all threads while it copies the page tables, which takes longer the larger the heap is. */
    FORK,
    /** It has neither drawback, but Java 25 warns that a later version will remove it. */
    VFORK;

    private static final String PROPERTY = "jdk.lang.Process.launchMechanism";
    private static final int VFORK_DEPRECATED_IN = 25;

    /** A node never forks, because the pause could cost it its lease. */
    public static LaunchMechanism forNode(int javaVersion) {
        return javaVersion <= VFORK_DEPRECATED_IN ? VFORK : POSIX_SPAWN;
    }

    /** Makes this process use the mechanism, unless one is chosen already. Call it at the start of {@code main}. */
    public void select() {
        if (System.getProperty("os.name").equals("Linux") && System.getProperty(PROPERTY) == null) {
            System.setProperty(PROPERTY, name());
            if (this == VFORK) {
                applyWithoutWarning();
            }
        }
    }

    /** Java 25 reads the choice at the first use of the environment. Its warning would tell users to choose FORK. */
    private static void applyWithoutWarning() {
        PrintStream err = System.err;
        System.setErr(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        try {
            var _ = System.getenv("PATH");
        } finally {
            System.setErr(err);
        }
    }
}
