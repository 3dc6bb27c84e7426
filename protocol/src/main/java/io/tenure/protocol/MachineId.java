package io.tenure.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tells a node whether a client or peer runs on its own machine, and so would pause together with it
 * (docs/internals/lease.md, 17). Two machines may have the same ID, which only makes some reads slower.
 */
public final class MachineId {
    /** The ID of an unknown machine. */
    public static final long NONE = 0;

    /** Tests set this system property to a name, to simulate several machines on one. */
    public static final String PROPERTY = "tenure.machine";

    private static final long CURRENT = find();

    private MachineId() {}

    /** Returns the ID of the machine that runs this JVM, or {@link #NONE}. */
    public static long current() {
        return CURRENT;
    }

    /** Returns the ID that {@link #PROPERTY} gives to a JVM. It is never {@link #NONE}. */
    public static long of(String name) {
        return 1L + Integer.toUnsignedLong(name.hashCode());
    }

    private static long find() {
        String name = System.getProperty(PROPERTY);
        if (name != null) {
            return of(name);
        }
        String system = System.getProperty("os.name");
        if (!system.equals("Linux")) {
            // The JDK cannot tell the host name without a DNS lookup, which can take seconds.
            return of(system);
        }
        try {
            // All containers of a machine share it.
            return of(Files.readString(Path.of("/proc/sys/kernel/random/boot_id")));
        } catch (IOException _) {
            // Any substitute would differ from the ID of a node on this very machine.
            return NONE;
        }
    }
}
