package io.tenure.bench.process;

import com.sun.management.ThreadMXBean;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.Arrays;
import java.util.Optional;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** Counts what a running JVM allocates, asked through its own management interface on loopback. One thread. */
public final class HeapAllocation implements AutoCloseable {
    private final JMXConnector connector;
    private final ThreadMXBean threads;

    private HeapAllocation(JMXConnector connector) throws IOException {
        this.connector = connector;
        this.threads = ManagementFactory.newPlatformMXBeanProxy(
                connector.getMBeanServerConnection(), ManagementFactory.THREAD_MXBEAN_NAME, ThreadMXBean.class);
    }

    /** Connects to a process; empty if that is no JVM, or one that does not want to be found. */
    @SuppressWarnings("BanJNDI") // The other side is a process of this machine and this user.
    public static Optional<HeapAllocation> of(long pid) throws IOException {
        String id = Long.toString(pid);
        // Whoever is not listed must be left alone: the signal that a JVM is called by ends other programs.
        if (VirtualMachine.list().stream().noneMatch(jvm -> jvm.id().equals(id))) {
            return Optional.empty();
        }
        try {
            VirtualMachine jvm = VirtualMachine.attach(id);
            try {
                JMXServiceURL address = new JMXServiceURL(jvm.startLocalManagementAgent());
                return Optional.of(new HeapAllocation(JMXConnectorFactory.connect(address)));
            } finally {
                jvm.detach();
            }
        } catch (AttachNotSupportedException e) {
            return Optional.empty();
        }
    }

    /**
     * Bytes that the threads alive now have allocated since they began.
     *
     * @throws IOException if the JVM does not answer any more
     */
    public long bytes() throws IOException {
        try {
            return Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                    .filter(bytes -> bytes > 0) // -1 stands for one that has just ended.
                    .sum();
        } catch (UndeclaredThrowableException e) {
            throw new IOException("a JVM does not tell what it allocates: " + e.getCause(), e);
        }
    }

    /** Has all garbage collected, which stops the JVM for a while; the bytes of its heap that are in use then. */
    public long livingBytes() throws IOException {
        MemoryMXBean memory = ManagementFactory.newPlatformMXBeanProxy(
                connector.getMBeanServerConnection(), ManagementFactory.MEMORY_MXBEAN_NAME, MemoryMXBean.class);
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

    @Override
    public void close() throws IOException {
        connector.close();
    }
}
