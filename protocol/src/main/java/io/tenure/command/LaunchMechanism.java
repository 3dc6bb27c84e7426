package io.tenure.command;

/** How Java starts programs on Linux. The JVM reads the choice once, when it starts its first program. */
public enum LaunchMechanism {
    /** Java's default. It uses the JDK's jspawnhelper, which refuses a running JVM once an update has replaced it. */
    POSIX_SPAWN,
    /** It pauses all threads while it copies the page tables, which takes longer the larger the heap is. */
    FORK,
    /** It has neither drawback, but Java 25 warns that a later version will remove it. */
    VFORK;

    private static final String PROPERTY = "jdk.lang.Process.launchMechanism";
    private static final boolean MAY_SELECT =
            System.getProperty("os.name").equals("Linux") && System.getProperty(PROPERTY) == null;
    private static final int VFORK_DEPRECATED_IN = 25;

    /** A command has a small heap, and its output should have no warning. */
    static LaunchMechanism forCommand(int javaVersion) {
        return javaVersion < VFORK_DEPRECATED_IN ? VFORK : FORK;
    }

    /** A node never forks, because the pause could cost it its lease. */
    public static LaunchMechanism forNode(int javaVersion) {
        return javaVersion <= VFORK_DEPRECATED_IN ? VFORK : POSIX_SPAWN;
    }

    /** Makes this process use the mechanism, unless the user has chosen one. */
    public void select() {
        if (MAY_SELECT) {
            System.setProperty(PROPERTY, name());
        }
    }
}
