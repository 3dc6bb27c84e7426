package io.tenure.bench.harness.process;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Measures the memory and disk space that a node uses. */
public final class Footprint {
    private static final long KIB = 1024;

    private Footprint() {}

    public static long residentBytes(long pid) throws IOException, InterruptedException {
        Process ps = new ProcessBuilder("ps", "-o", "rss=", "-p", Long.toString(pid)).start();
        String answer = new String(ps.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (ps.waitFor() != 0) {
            throw new IOException("ps knows no process " + pid);
        }
        return Long.parseLong(answer) * KIB;
    }

    /**
     * Runs a full GC in another JVM on this machine, which pauses it, and returns its heap usage after that.
     *
     * @throws IOException if the process is not a JVM, or does not allow attaching
     */
    @SuppressWarnings("BanJNDI") // JMX connects only to a local process of the same user.
    public static long liveHeapBytes(long pid) throws IOException {
        try (JMXConnector connector = JMXConnectorFactory.connect(managementAddress(Long.toString(pid)))) {
            MemoryMXBean memory = ManagementFactory.newPlatformMXBeanProxy(
                    connector.getMBeanServerConnection(), ManagementFactory.MEMORY_MXBEAN_NAME, MemoryMXBean.class);
            memory.gc();
            return memory.getHeapMemoryUsage().getUsed();
        }
    }

    private static JMXServiceURL managementAddress(String pid) throws IOException {
        // Attaching sends SIGQUIT, which would terminate a process that is not a JVM.
        if (VirtualMachine.list().stream().noneMatch(jvm -> jvm.id().equals(pid))) {
            throw new IOException("the process " + pid + " is not a JVM");
        }
        try {
            VirtualMachine jvm = VirtualMachine.attach(pid);
            try {
                return new JMXServiceURL(jvm.startLocalManagementAgent());
            } finally {
                jvm.detach();
            }
        } catch (AttachNotSupportedException e) {
            throw new IOException("the JVM " + pid + " cannot be asked for its heap: " + e.getMessage(), e);
        }
    }

    /** Returns the size of {@code logs.txt} and the rolled segments, without their index files. */
    public static long logTextBytes(Path folder) throws IOException {
        return bytes(folder, name -> name.startsWith("logs") && name.endsWith(".txt"));
    }

    /** Returns the size of a node's snapshots, including incomplete ones. */
    public static long snapshotBytes(Path folder) throws IOException {
        return bytes(folder, name -> name.startsWith("snapshot"));
    }

    private static long bytes(Path folder, Predicate<String> names) throws IOException {
        List<Path> files;
        try (Stream<Path> entries = Files.list(folder)) {
            files = entries.filter(path -> names.test(path.getFileName().toString()))
                    .toList();
        }
        long total = 0;
        for (Path file : files) {
            try {
                total += Files.size(file);
            } catch (NoSuchFileException e) {
                total += 0; // The node has just deleted or renamed the file.
            }
        }
        return total;
    }
}
